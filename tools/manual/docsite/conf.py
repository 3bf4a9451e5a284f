# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The Sphinx configuration of the documentation site, which `tools/manual/docs.py` builds."""

project = "robustmq.placement_center"
author = "The robustmq.placement_center developers"
project_copyright = f"2026 {author}"

extensions = ["sphinx.ext.intersphinx", "sphinx_antsibull_ext"]
# Module pages link to a few pages of Ansible's documentation. `tools/manual/docs.py` writes the inventory of
# those pages, so that the build needs no network.
intersphinx_mapping = {"ansible": ("https://docs.ansible.com/ansible/latest/", "../ansible.inv")}
highlight_language = "text"
default_role = "any"
# A broken reference is a warning, and any warning fails the build.
nitpicky = True

html_title = "placement-center on Kubernetes"
html_theme = "furo"
html_show_sphinx = False
html_copy_source = False
html_show_sourcelink = False
antsibull_ext_color_scheme = "default-autodark"
