//! How much happened in a world: a storm in which nothing does proves nothing.

/// What happened in a world, to see that something did.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// Commands in the log.
    pub commands: u64,
    /// Calls that began.
    pub calls: u64,
    /// Offers to agents.
    pub offers: u64,
    /// Of them, to an agent beside others.
    pub at_once: u64,
    /// Conversations with agents.
    pub answered: u64,
    /// Offers that came back because nobody answered.
    pub no_answers: u64,
    /// What agents and supervisors did with them.
    pub talks: Talks,
    /// What phones did, in worlds of version 6.
    pub phones: Phones,
    /// Trunks that were tried in place of one that failed.
    pub reserves: u64,
    /// Calls that a trunk brought.
    pub brought: u64,
    /// Callers who found nobody to wait for.
    pub deserted: u64,
    /// Messages that callers left.
    pub messages: u64,
    /// Commands of desks that were committed more than once.
    pub repeated: u64,
    /// Power cuts.
    pub crashes: u64,
    /// States replaced by another node's snapshot.
    pub snapshots: u64,
    /// New leaders.
    pub elections: u64,
    /// Commands applied, over all nodes.
    pub applied: u64,
    /// Processes that were frozen.
    pub freezes: u64,
    /// Nodes that were to be stopped.
    pub drains: u64,
    /// Machines that stood still with their clocks.
    pub suspends: u64,
    /// What owners sent that could not know that their clock had stood still.
    pub unaware: u64,
    /// Disks that were slow for a while.
    pub slow_disks: u64,
    /// Disks that were full for a while.
    pub full_disks: u64,
    /// Writes that hung for so long that their node stopped its beats.
    pub hanging_disks: u64,
    /// Disks that failed to write, and ended their process.
    pub broken_disks: u64,
    /// Copies of a node that were started at another address.
    pub clones: u64,
    /// Nodes that were started with an empty disk.
    pub empty_disks: u64,
    /// Of these two kinds, those that were refused for good.
    pub stopped_impostors: u64,
    /// Service addresses that were opened at a node.
    pub moves: u64,
    /// Calls that got another owner.
    pub takeovers: u64,
    /// What owners sent to far ends.
    pub signals: u64,
    /// Nodes that were lost, alone and while all else was well, and replaced.
    pub replaced: u64,
    /// The longest that calls of a lost node waited for another owner, milliseconds.
    pub replaced_after_ms_max: u64,
}

/// What happened in conversations.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Talks {
    /// Somebody else was to be asked.
    pub consultations: u64,
    /// They answered.
    pub asked: u64,
    /// They joined: more than two talk.
    pub conferences: u64,
    /// Calls that were left to a number.
    pub transfers: u64,
    /// Calls that were left to somebody who was asked, or to a supervisor.
    pub left: u64,
    /// Phones that went from one call into another.
    pub joined: u64,
    /// Calls that were left in a slot.
    pub parked: u64,
    /// They were taken from there.
    pub picked_up: u64,
    /// Calls that rang, and were sent elsewhere.
    pub deflected: u64,
    /// Supervisors who came into a conversation.
    pub supervised: u64,
    /// Of them, those who took the agent's place.
    pub taken_over: u64,
    /// Consultations, conferences, parked and supervised calls that got another owner.
    pub moved: u64,
}

/// What happened at phones.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Phones {
    /// Phones that stopped responding in a conversation.
    pub unreachable: u64,
    /// Customers of a queue whose agent was lost.
    pub reconnected: u64,
    /// Calls that a person's settings or phone sent on.
    pub forwarded: u64,
    /// Forwarding that was not followed, such as a loop.
    pub not_forwarded: u64,
    /// Messages for a person.
    pub voicemails: u64,
    /// Codes that were dialled.
    pub codes: u64,
    /// Of them, those that took a ringing or parked call.
    pub picked_up: u64,
    /// Calls that an agent took on a mobile phone.
    pub mobiles: u64,
    /// Transfers that a trunk asked for.
    pub trunk_transfers: u64,
    /// Calls that got another owner while they were interrupted, forwarded, or on a mobile phone.
    pub moved: u64,
}
