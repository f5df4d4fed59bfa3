//! The drill in which desks send as many commands as the processors can answer, while leaders die.

#[test]
fn an_acknowledged_command_is_done_once_whoever_leads() {
    // A call stands for 1,000 commands. However few are ordered, desks go on sending until the last leader has died.
    let calls = if std::env::var_os("TANDEM_LONG").is_some() { "24" } else { "4" };
    crate::drill::passes_with(&["commands"], &["--calls", calls]);
}
