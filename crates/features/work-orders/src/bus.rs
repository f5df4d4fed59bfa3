//! The events that this feature emits to others. See [`tandem_store::bus`].

/// Something that has happened to an order.
#[derive(Clone, Debug)]
pub enum OrderEvent {
    /// An order was saved with an ending. `is_new`: it had none before.
    Closed { order: i64, is_new: bool, is_merged: bool },
}
