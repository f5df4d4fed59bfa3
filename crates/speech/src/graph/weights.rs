//! Reads published weights, and adds them to a graph. Matrices and tables of tokens get 8 bits.

use std::collections::HashMap;

use anyhow::Context as _;
use serde::Deserialize;

use super::Attribute::Int;
use super::{Graph, Type};

/// With larger weights, the sum of two products overflows 16 bits on processors without VNNI.
const MATRIX_WEIGHT_MAX: f32 = 64.0;

#[derive(Default, Deserialize)]
#[serde(default)]
struct Entry {
    shape: Vec<usize>,
    data_offsets: (usize, usize),
}

/// A safetensors file of 32-bit floats. Its checksum was verified, so it has the tensors that are asked for.
pub(crate) struct Weights<'a> {
    entries: HashMap<String, Entry>,
    data: &'a [u8],
    prefix: &'a str,
}

impl<'a> Weights<'a> {
    /// `prefix` begins the name of each tensor in the file.
    pub(crate) fn read(file: &'a [u8], prefix: &'a str) -> anyhow::Result<Self> {
        let split = file.split_first_chunk().and_then(|(length, rest)| {
            rest.split_at_checked(usize::try_from(u64::from_le_bytes(*length)).ok()?)
        });
        let (header, data) = split.context("not a safetensors file")?;
        Ok(Self { entries: serde_json::from_slice(header)?, data, prefix })
    }

    pub(crate) fn get(&self, name: &str) -> Option<(&[usize], &[u8])> {
        let Entry { shape, data_offsets: (from, to) } =
            self.entries.get(&format!("{}{name}", self.prefix))?;
        Some((shape, &self.data[*from..*to]))
    }

    pub(crate) fn tensor(&self, name: &str) -> (&[usize], &[u8]) {
        self.get(name).expect("the verified file has this tensor")
    }

    pub(crate) fn embed(&self, graph: &mut Graph, name: &str, tokens: &str) -> String {
        let (shape, bytes) = self.tensor(&format!("{name}.weight"));
        let (table, scales) = quantize(bytes, shape[1], 127.0, (shape[1], 1));
        let table = graph.constant(Type::I8, shape, &table);
        let scales = graph.floats(&[shape[0], 1], &scales);
        let [rows, scales] = [table, scales].map(|all| graph.op("Gather", &[&all, tokens]));
        let rows = graph.op_with("Cast", &[&rows], &[Int("to", Type::F32 as i64)]);
        graph.op("Mul", &[&rows, &scales])
    }

    pub(crate) fn linear(&self, graph: &mut Graph, name: &str, x: &str) -> String {
        let (shape, bytes) = self.tensor(&format!("{name}.weight"));
        let (outputs, inputs) = (shape[0], shape[1]);
        let (matrix, scales) = quantize(bytes, inputs, MATRIX_WEIGHT_MAX, (1, outputs));
        let matrix = graph.constant(Type::I8, &[inputs, outputs], &matrix);
        let scales = graph.floats(&[outputs], &scales);
        // An empty name leaves an optional input out.
        let bias = self.get(&format!("{name}.bias"));
        let bias = bias.map(|(shape, bytes)| graph.constant(Type::F32, shape, bytes));
        graph.op("DynamicQuantizeMatMul", &[x, &matrix, &scales, "", &bias.unwrap_or_default()])
    }

    pub(crate) fn weight_and_bias(&self, graph: &mut Graph, name: &str) -> [String; 2] {
        ["weight", "bias"].map(|kind| self.copy(graph, &format!("{name}.{kind}")))
    }

    pub(crate) fn copy(&self, graph: &mut Graph, name: &str) -> String {
        let (shape, bytes) = self.tensor(name);
        graph.constant(Type::F32, shape, bytes)
    }
}

/// Rounds each row of floats to integers within `limit`, and returns them with each row's scale.
/// `strides` say how far apart the result has rows and columns.
fn quantize(
    bytes: &[u8],
    width: usize,
    limit: f32,
    strides: (usize, usize),
) -> (Vec<u8>, Vec<f32>) {
    let (mut integers, mut scales) = (vec![0; bytes.len() / 4], Vec::new());
    let mut values = vec![0.0; width];
    for (row, floats) in bytes.as_chunks().0.chunks_exact(width).enumerate() {
        let mut largest = f32::MIN_POSITIVE;
        for column in 0..width {
            values[column] = f32::from_le_bytes(floats[column]);
            largest = largest.max(values[column].abs());
        }
        let scale = largest / limit;
        for column in 0..width {
            integers[row * strides.0 + column * strides.1] =
                (values[column] / scale).round() as i8 as u8;
        }
        scales.push(scale);
    }
    (integers, scales)
}
