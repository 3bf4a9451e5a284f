// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! The list that releases after 0.4.11 have in the middle of a node's record. The fault `other_node_record` adds it.

use std::sync::atomic::{AtomicBool, Ordering};

use serde::{Deserialize, Deserializer, Serialize, Serializer};

static IS_IN_RECORD: AtomicBool = AtomicBool::new(false);

/// An empty list, or nothing at all. A process reads and writes only one of these forms.
#[derive(Clone, Debug, Default)]
pub struct TenantListeners;

impl TenantListeners {
    pub fn set_in_record(is_in_record: bool) {
        IS_IN_RECORD.store(is_in_record, Ordering::Relaxed);
    }
}

impl Serialize for TenantListeners {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if IS_IN_RECORD.load(Ordering::Relaxed) {
            Vec::<(String, String)>::new().serialize(serializer)
        } else {
            serializer.serialize_unit()
        }
    }
}

impl<'de> Deserialize<'de> for TenantListeners {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if IS_IN_RECORD.load(Ordering::Relaxed) {
            Vec::<(String, String)>::deserialize(deserializer)?;
        }
        Ok(Self)
    }
}
