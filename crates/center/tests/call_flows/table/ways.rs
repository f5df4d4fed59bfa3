//! Every way to start, move and end a call. The commands are matched without a wildcard, so a new one does not compile until
//! it is entered here.

use tandem_center::dialer::DialerCommand;
use tandem_center::directory::PhoneCode;
use tandem_center::service::Instruction;
use tandem_center::{AgentCommand, Command, Seen};

macro_rules! ways {
    ($(#[$doc:meta])* $name:ident { $($way:ident),* $(,)? }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub(crate) enum $name { $($way),* }

        impl $name {
            pub(super) const ALL: &[Self] = &[$(Self::$way),*];
        }
    };
}

ways! {
    /// Ways to call an outside number without a customer on the line.
    Start { Desk, Link, Phone, CallBack, Campaign, CampaignByAgent, Fax, AgentsMobile, FollowMe }
}

ways! {
    /// Ways to send a customer to a number.
    Move {
        Blind, Attended, Early, HangUpWhileConsulting, Conference, Deflect,
        ReferBlind, ReferAttended, ReferEarly, ReferByTrunk,
        Flow, Program, RoutedNumber, Overflow, ForwardBySettings, ForwardByPhone, ForwardAll,
    }
}

ways! {
    /// Ways in which a colleague takes a customer.
    Take { ParkAndPickUp, ParkKeyAndCode, PickUpRinging, BySupervisor, MoveToQueue }
}

ways! {
    /// Ways to end a conversation.
    Ending { Customer, CustomerLost, Phone, Desk, Supervisor }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Way {
    Start(Start),
    Move(Move),
    Take(Take),
    Ending(Ending),
}

/// A way of the table that uses this command. None if it neither starts, moves nor ends a call.
pub(super) fn way_of(command: &Command) -> Option<Way> {
    use Command as C;
    match command {
        C::Desk { order, .. } => of_order(order),
        C::Report { seen, .. } => of_report(seen),
        C::Arrived(arrived) => {
            let code = super::centre::directory().phone_code(&arrived.called);
            code.map_or(Some(Way::Start(Start::Phone)), |code| of_code(&code))
        }
        C::Instruct(instruct) => of_instruction(&instruct.instruction),
        C::DialFax(_) => Some(Way::Start(Start::Fax)),
        C::Dialer(DialerCommand::Dial(_)) => Some(Way::Start(Start::Campaign)),
        // It leaves the call to a flow of the campaign, which `campaign_detection` tests.
        C::Dialer(DialerCommand::LeaveMessage { .. })
        | C::Dialer(DialerCommand::SetTerms { .. } | DialerCommand::Forget { .. })
        | C::Cleared { .. }
        | C::Tick
        | C::NodeUp { .. }
        | C::NodeLost { .. }
        | C::HomeYielded { .. }
        | C::Drain { .. }
        | C::Resume { .. }
        | C::Reads { .. }
        | C::Agree { .. }
        | C::SessionLost { .. }
        | C::SessionBack { .. }
        | C::Registered { .. }
        | C::TrunkSeen { .. }
        | C::TrunkRegistered { .. }
        | C::TrunkReport { .. }
        | C::Configure(_)
        | C::Reconfigure { .. }
        | C::Publish(_)
        | C::FilesSay { .. }
        | C::Number(_)
        | C::Recordings(_)
        | C::Entry(_)
        | C::Expire { .. }
        | C::Wants(_)
        | C::Roster(_)
        | C::SetClock
        | C::ForgetCaller { .. }
        | C::Fraud(_)
        | C::Sites(_)
        | C::Account(_)
        | C::Revoke(_)
        | C::SetEmergencyRoutes(_)
        | C::ChangeObjects(_)
        | C::NoteSignIn(..)
        | C::SetTrial(_)
        | C::LocalCall(_) => None,
    }
}

fn of_order(order: &AgentCommand) -> Option<Way> {
    use AgentCommand as A;
    Some(match order {
        A::Dial { .. } => Way::Start(Start::Desk),
        A::Transfer { to: Some(_), .. } => Way::Move(Move::Blind),
        A::Consult { .. } | A::Transfer { to: None, .. } => Way::Move(Move::Attended),
        A::Conference { .. } | A::DropParty { .. } => Way::Move(Move::Conference),
        A::Deflect { .. } => Way::Move(Move::Deflect),
        A::Forward { .. } => Way::Move(Move::ForwardAll),
        A::Park { .. } | A::PickUp { .. } => Way::Take(Take::ParkAndPickUp),
        A::Supervise { .. } | A::TakeOver { .. } => Way::Take(Take::BySupervisor),
        A::MoveToQueue { .. } => Way::Take(Take::MoveToQueue),
        A::HangUp { .. } => Way::Ending(Ending::Desk),
        A::EndCall { .. } => Way::Ending(Ending::Supervisor),
        A::SignIn { .. }
        | A::SignOut { .. }
        | A::SetState { .. }
        | A::UsePhone { .. }
        | A::ChangePassword { .. }
        | A::AcceptOffer { .. }
        | A::DeclineOffer { .. }
        | A::Hold { .. }
        | A::Retrieve { .. }
        | A::Mute { .. }
        | A::SendKeys { .. }
        | A::PauseRecording { .. }
        | A::Alternate { .. }
        | A::Reconnect { .. }
        | A::LeaveNote { .. }
        | A::Dispose { .. }
        | A::EndWrapUp
        | A::ExtendWrapUp { .. }
        | A::HandleMessage { .. }
        | A::ForceState { .. }
        | A::ForceLogOut { .. }
        | A::Prioritise { .. } => return None,
    })
}

fn of_report(seen: &Seen) -> Option<Way> {
    use Seen as S;
    Some(match seen {
        S::Referred { .. } => Way::Move(Move::ReferBlind),
        S::ReferredWith { .. } => Way::Move(Move::ReferAttended),
        S::ReferredByTrunk { .. } => Way::Move(Move::ReferByTrunk),
        S::Forwarded { .. } => Way::Move(Move::ForwardByPhone),
        S::LegEnded { .. } | S::LegEndedBefore { .. } => Way::Ending(Ending::Customer),
        S::Ivr { .. } => Way::Start(Start::CallBack),
        S::LegRinging { .. }
        | S::LegAnswered { .. }
        | S::LegFailed { .. }
        | S::TrunkFailed { .. }
        | S::LegElsewhere { .. }
        | S::InviteFailed { .. }
        | S::LegHeld { .. }
        | S::WireChanged { .. }
        | S::CallerSilent { .. }
        | S::IvrProgress { .. }
        | S::Spoken { .. }
        | S::Typed { .. }
        | S::HandedOver
        | S::AnsweredBy { .. }
        | S::FaxTone
        | S::Beep
        | S::TalksOn
        | S::LegUnreachable { .. }
        | S::OnDoNotCallList { .. }
        | S::NetworkSays { .. }
        | S::ReferredVariables { .. } => {
            return None;
        }
    })
}

fn of_code(code: &PhoneCode) -> Option<Way> {
    match code {
        PhoneCode::PickUp(_) => Some(Way::Take(Take::PickUpRinging)),
        PhoneCode::Slot(_) => Some(Way::Take(Take::ParkKeyAndCode)),
        PhoneCode::Forward(_) => Some(Way::Move(Move::ForwardAll)),
        PhoneCode::LeaveMessage(_) => Some(Way::Move(Move::ReferAttended)),
        PhoneCode::Ready | PhoneCode::Pause | PhoneCode::SignOut | PhoneCode::Voicemail => None,
    }
}

fn of_instruction(instruction: &Instruction) -> Option<Way> {
    use Instruction as I;
    match instruction {
        I::Transfer { .. } | I::Enqueue { .. } => Some(Way::Move(Move::Program)),
        I::Play { .. } | I::Collect(_) | I::Set { .. } | I::Continue | I::HangUp => None,
    }
}
