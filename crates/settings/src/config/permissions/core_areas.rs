//! The areas that no single feature owns.

crate::permissions! {
    /// The phone and the live floor.
    area PHONE = "phone" at 0;
    listed {
        /// Take and make calls, and see one's own.
        TAKE_CALLS = "take-calls" from Agent;
        /// See the live floor, listen in, and change agents' states.
        SUPERVISE_CALLS = "supervise-calls" from Supervisor;
    }
    implied {
        /// Sign in at a phone. It comes with every permission that needs one.
        USE_PHONE = "use-phone" from Agent;
    }
}

crate::permissions! {
    /// Records of calls, recordings and transcripts.
    area CALLS = "calls" at 1;
    listed {
        /// See and export other people's calls, and play their recordings.
        READ_CALLS = "read-calls" from Supervisor;
        /// Delete recordings, and see who has played them.
        DELETE_RECORDINGS = "delete-recordings" from Administrator;
    }
    implied {
        /// See one's own calls and recordings, and the voicemail of one's queues. It comes with taking or reading calls.
        READ_OWN_CALLS = "read-own-calls" from Agent;
    }
    also [(TAKE_CALLS, CALLS)]
}

crate::permissions! {
    /// Reports and appraisals.
    area REPORTS = "reports" at 10;
    listed {
        /// Read, save and mail reports and appraisals.
        READ_REPORTS = "read-reports" from Supervisor;
    }
}

crate::permissions! {
    /// The configuration, the cluster, and lists of colleagues and queues.
    area SYSTEM = "system" at 11;
    listed {
        /// See alarms, trunks and nodes.
        WATCH_SYSTEM = "watch-system" from Supervisor;
        /// Change the configuration, which includes roles, and the cluster.
        ADMINISTER = "administer" from Administrator;
    }
    implied {
        /// See the names of colleagues, queues and numbers. It comes with every other permission.
        LIST_COLLEAGUES = "list-colleagues" from Agent;
    }
}
