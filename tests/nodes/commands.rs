//! The drill in which desks send as many commands as the processors can answer, while leaders die.

#[test]
fn an_acknowledged_command_is_done_once_whoever_leads() {
    crate::drill::passes(&["commands"]);
}
