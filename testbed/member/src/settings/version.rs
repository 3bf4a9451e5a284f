// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Version comparison, for behaviour that depends on the imitated version.

/// Reports whether `version` is `minimum` or later. A part that is not a number counts as 0.
pub fn is_at_least(version: &str, minimum: (u64, u64, u64)) -> bool {
    let mut parts = version.split('.').map(|part| part.parse().unwrap_or(0));
    let mut next = || parts.next().unwrap_or(0);
    (next(), next(), next()) >= minimum
}

#[cfg(test)]
mod tests {
    use super::is_at_least;

    #[test]
    fn versions_are_compared_by_number() {
        assert!(is_at_least("0.4.12", (0, 4, 12)) && is_at_least("0.10.0", (0, 4, 12)) && is_at_least("1", (0, 4, 12)));
        assert!(!is_at_least("0.4.11", (0, 4, 12)) && !is_at_least("0.4", (0, 4, 1)));
    }
}
