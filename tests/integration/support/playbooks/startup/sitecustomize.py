# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shorten the start of every Python process that a tested playbook runs.

Ansible sends a module as a zip of source files, which Python compiles twice on every start. This file keeps
the byte code by the digest of its source. It also makes garbage collection rare, because imports produce
almost no garbage.
"""

import _imp
import gc
import hashlib
import marshal
import os
import zipimport

FOLDER = os.environ["TEST_BYTE_CODE"]
compile_source = zipimport._compile_source


def compile_once(pathname, source):
    path = os.path.join(FOLDER, hashlib.sha256(source).hexdigest())
    try:
        with open(path, "rb") as stored:
            code = marshal.loads(stored.read())
    except FileNotFoundError:
        code = compile_source(pathname, source)
        with open(f"{path}.{os.getpid()}", "wb") as unfinished:
            marshal.dump(code, unfinished)
        os.replace(unfinished.name, path)
    _imp._fix_co_filename(code, pathname)
    return code


zipimport._compile_source = compile_once
gc.set_threshold(100_000)
