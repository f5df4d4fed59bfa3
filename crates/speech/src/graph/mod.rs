//! What is needed to build an ONNX graph from a model's published weights.

mod onnx;
mod weights;

pub(crate) use self::onnx::{Attribute, Graph, Type};
pub(crate) use self::weights::Weights;
