//! The memory allocator of the program. In a crate of its own, it is optimised even where the program's crate is not.

/// A call makes hundreds of small allocations that end on other threads than they began on. On
/// the system's allocator they took a seventh of the node's time and left its memory in pieces.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
