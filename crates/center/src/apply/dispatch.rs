//! Which function does which command. Decides nothing but that a report is of the call's owner.

use super::{desk, nodes};
use crate::turn::Turn;
use crate::{
    AgentCommand, AgentId, CallId, Center, Command, InviteFailure, Millis, Registration, Rejected,
    Reply, Seen,
};

impl Center {
    pub(super) fn dispatch(
        &mut self,
        turn: &mut Turn,
        command: Command,
    ) -> Result<Reply, Rejected> {
        match command {
            Command::Desk { agent, order, .. } => self.follow_order(turn, agent, order),
            Command::Report { call, epoch, seen } => {
                let present = self.calls.get(&call).map(|call| call.epoch);
                if epoch.zip(present).is_some_and(|(then, now)| then != now) {
                    return Err(Rejected::CallMoved { call });
                }
                self.take_report(turn, call, seen)
            }
            Command::Arrived(arrived) => self.arrived(turn, *arrived),
            Command::Instruct(instruct) => self.instruct(turn, *instruct),
            Command::Cleared { calls } => self.cleared(turn, calls),
            Command::Tick => Ok(self.tick(turn)),
            Command::NodeUp { node, homes, sockets_are_lost } => {
                self.node_up(turn, nodes::Arrival { node, homes, sockets_are_lost })
            }
            Command::NodeLost { node, silent_ms } => Ok(self.node_lost(turn, node, silent_ms)),
            Command::HomeYielded { home, epoch } => Ok(self.home_yielded(turn, home, epoch)),
            Command::Drain { node } => self.drain(turn, node),
            Command::Resume { node } => self.resume(turn, node),
            Command::Reads { node, reads, witness } => self.reads(turn, (node, witness), reads),
            Command::Agree { version, nodes } => Ok(self.agree(turn, version, &nodes)),
            Command::SessionLost { session, node } => Ok(self.session_lost(turn, session, node)),
            Command::SessionBack { session, node } => self.session_back(turn, session, node),
            Command::Registered { agent, contacts, until } => {
                self.registered(turn, agent, Registration { contacts, until })
            }
            Command::TrunkSeen { node, trunk, reached } => {
                Ok(self.trunk_seen(turn, node, trunk, reached))
            }
            Command::TrunkRegistered { node, trunk, registered } => {
                self.trunk_registered(turn, node, trunk, registered)
            }
            Command::TrunkReport { trunk, report } => self.trunk_report(turn, trunk, report),
            Command::Configure(directory) => self.configure_by_files(turn, *directory),
            Command::Reconfigure { of, directory } => self.reconfigure(turn, of, *directory),
            Command::Publish(publication) => self.publish(turn, *publication),
            Command::ChangeObjects(change) => self.change_objects(turn, *change),
            Command::NoteSignIn(person, sign_in) => self.note_sign_in(turn, person, *sign_in),
            Command::FilesSay { node, files } => self.files_say(turn, node, files),
            Command::Number(numbering) => Ok(self.compare_by(turn, *numbering)),
            Command::Recordings(used) => self.use_recordings(turn, *used),
            Command::Entry(entry) => self.take_entry(turn, *entry),
            Command::Wants(wants) => self.take_wants(turn, wants),
            Command::Roster(roster) => self.take_roster(turn, *roster),
            Command::Expire { period, due } => Ok(self.expire(turn, period, due)),
            Command::ForgetCaller { numbers } => self.forget_caller(turn, &numbers),
            Command::Dialer(command) => self.run_dialer(turn, command),
            Command::DialFax(dial) => self.dial_fax(turn, *dial),
            Command::Account(change) => self.change_account(turn, *change),
            Command::Revoke(revocation) => Ok(self.revoke(turn, revocation)),
            Command::Sites(command) => self.change_sites(turn, *command),
            Command::SetEmergencyRoutes(routes) => self.set_emergency_routes(turn, routes),
            Command::LocalCall(report) => Ok(self.take_local_call(turn, *report)),
            Command::Fraud(command) => self.run_fraud_command(turn, command),
            Command::SetTrial(is_trial) => Ok(self.set_trial(turn, is_trial)),
            Command::SetClock => Ok(self.set_clock(turn)),
        }
    }

    fn follow_order(
        &mut self,
        turn: &mut Turn,
        agent: AgentId,
        order: AgentCommand,
    ) -> Result<Reply, Rejected> {
        match order {
            AgentCommand::SignIn { session, node } => self.sign_in(turn, &agent, session, node),
            AgentCommand::SignOut { session } => self.sign_out(turn, &agent, session),
            AgentCommand::SetState { state } => self.set_state(turn, &agent, state),
            AgentCommand::UsePhone { phone } => self.use_phone(turn, &agent, phone),
            AgentCommand::ChangePassword { change } => self.change_password(turn, agent, *change),
            AgentCommand::AcceptOffer { call } => self.accept_offer(turn, &agent, call),
            AgentCommand::DeclineOffer { call } => self.decline_offer(turn, &agent, call),
            AgentCommand::Deflect { call, to } => self.deflect(turn, &agent, call, to),
            AgentCommand::Dial { call, salt, to, owner } => {
                self.dial(turn, agent, (call, salt, owner), to)
            }
            AgentCommand::PickUp { slot } => self.pick_up(turn, &agent, slot),
            AgentCommand::Hold { call } => self.hold(turn, &agent, call),
            AgentCommand::Retrieve { call } => self.retrieve(turn, &agent, call),
            AgentCommand::HangUp { call } => self.hang_up(turn, &agent, call),
            AgentCommand::Mute { call, muted } => self.mute(turn, &agent, call, muted),
            AgentCommand::SendKeys { call, keys } => self.send_keys(turn, &agent, call, keys),
            AgentCommand::PauseRecording { call, paused } => {
                self.pause_recording(turn, &agent, call, paused)
            }
            AgentCommand::Consult { call, to } => self.consult(turn, &agent, call, to),
            AgentCommand::Alternate { call } => self.alternate(turn, &agent, call),
            AgentCommand::Reconnect { call } => self.reconnect(turn, &agent, call),
            AgentCommand::Conference { call } => self.conference(turn, &agent, call),
            AgentCommand::DropParty { call, leg } => self.drop_party(turn, (&agent, call), leg),
            AgentCommand::Transfer { call, to } => self.transfer(turn, &agent, call, to),
            AgentCommand::LeaveNote { call, note } => self.leave_note(turn, &agent, call, &note),
            AgentCommand::Park { call } => self.park(turn, &agent, call),
            AgentCommand::Dispose { call, disposition, note } => {
                self.dispose(turn, desk::Words { agent, call, disposition, note })
            }
            AgentCommand::EndWrapUp => self.end_wrap_up(turn, &agent),
            AgentCommand::ExtendWrapUp { seconds } => self.extend_wrap_up(turn, &agent, seconds),
            AgentCommand::HandleMessage { message } => self.handle_message(turn, agent, message),
            AgentCommand::Supervise { of, mode } => self.supervise(turn, &agent, &of, mode),
            AgentCommand::TakeOver { of } => self.take_over(turn, &agent, &of),
            AgentCommand::ForceState { of, state } => self.force_state(turn, &agent, &of, state),
            AgentCommand::ForceLogOut { of } => self.force_log_out(turn, &agent, &of),
            AgentCommand::Prioritise { call, priority } => {
                self.prioritise(turn, &agent, call, priority)
            }
            AgentCommand::MoveToQueue { call, queue } => {
                self.move_to_queue(turn, &agent, call, &queue)
            }
            AgentCommand::Forward { of, to } => self.forward_all(turn, (&agent, &of), to),
            AgentCommand::EndCall { call } => self.end_by_hand(turn, &agent, call),
        }
    }

    fn take_report(
        &mut self,
        turn: &mut Turn,
        call: CallId,
        seen: Seen,
    ) -> Result<Reply, Rejected> {
        match seen {
            Seen::LegRinging { leg } => self.leg_ringing(turn, call, leg),
            Seen::LegAnswered { leg, wires } => self.leg_answered(turn, call, leg, wires),
            Seen::LegFailed { leg, status } => {
                let failure = InviteFailure::of_status(status, status);
                self.leg_failed(turn, (call, leg), failure)
            }
            Seen::TrunkFailed { leg, status, relayed, retry_after_seconds } => {
                let failure = InviteFailure::of_status(status, relayed);
                self.trunk_failed(
                    turn,
                    (call, leg),
                    InviteFailure { retry_after_seconds, ..failure },
                )
            }
            Seen::InviteFailed { leg, report } => self.trunk_failed(turn, (call, leg), *report),
            Seen::LegElsewhere { leg, status, relayed, to } => {
                let failure = InviteFailure::of_status(status, relayed);
                self.leg_elsewhere(turn, (call, leg), failure, to)
            }
            Seen::LegEnded { leg, cause } => self.leg_ended(turn, call, leg, cause),
            Seen::LegEndedBefore { leg, cause, ago_ms } => {
                turn.seen = Some(Millis(turn.at.0.saturating_sub(ago_ms.into())));
                self.leg_ended(turn, call, leg, cause)
            }
            Seen::LegHeld { leg, held } => self.leg_held(turn, call, leg, held),
            Seen::WireChanged { leg, wire } => self.wire_changed(turn, call, leg, wire),
            Seen::CallerSilent { silent } => self.caller_silent(turn, call, silent),
            Seen::Referred { leg, to } => self.referred(turn, call, leg, to),
            Seen::ReferredWith { leg, other } => self.referred_with(turn, (call, leg), other),
            Seen::Ivr { seq, result } => self.ivr(turn, call, seq, result),
            Seen::IvrProgress { seq, offset_ms } => self.ivr_progress(turn, call, seq, offset_ms),
            Seen::Spoken { seq } => self.spoken(turn, call, seq),
            Seen::Typed { seq, digits } => self.typed(turn, call, seq, &digits),
            Seen::AnsweredBy { after_screening, answerer, ago_ms } => {
                self.answered_by(turn, (call, after_screening), (answerer, ago_ms))
            }
            Seen::Beep => self.beep_heard(turn, call),
            Seen::TalksOn => self.talks_on(turn, call),
            Seen::LegUnreachable { leg, unreachable } => {
                self.leg_unreachable(turn, (call, leg), unreachable)
            }
            Seen::Forwarded { leg, to } => self.phone_forwards(turn, (call, leg), to),
            Seen::ReferredByTrunk { leg, to, replaces } => {
                self.referred_by_trunk(turn, (call, leg), to, replaces)
            }
            Seen::OnDoNotCallList { leg } => self.leg_is_listed(turn, (call, leg)),
            Seen::NetworkSays { leg, reason } => self.network_says(turn, (call, leg), reason),
            Seen::ReferredVariables { leg, variables } => {
                self.referred_variables(turn, (call, leg), &variables)
            }
            Seen::FaxTone => self.fax_tone(turn, call),
            Seen::HandedOver => Ok(self.handed_over(turn, call)),
        }
    }
}
