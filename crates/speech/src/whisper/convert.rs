//! Builds Whisper's encoder and decoder as ONNX graphs from the published weights.
//!
//! The published graphs always process 30 seconds. These take a window of any length, compute the spectrogram themselves, and
//! have 8-bit weights. The decoder takes its positions and its attention mask as inputs, so one run can score several phrases.

use std::collections::HashMap;
use std::f64::consts::TAU;

use anyhow::Context as _;
use serde::Deserialize;

use super::HEAD_WIDTH;
use super::onnx::Attribute::{Int, Ints};
use super::onnx::{Graph, Type};

/// Whisper's spectrogram: 25 ms of 16 kHz audio every 10 ms, in 80 bands.
const FRAME: usize = 400;
const HOP: i64 = 160;
const BINS: usize = FRAME / 2 + 1;
const BANDS: usize = 80;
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
}

impl<'a> Weights<'a> {
    pub(crate) fn read(file: &'a [u8]) -> anyhow::Result<Self> {
        let split = file.split_first_chunk().and_then(|(length, rest)| {
            rest.split_at_checked(usize::try_from(u64::from_le_bytes(*length)).ok()?)
        });
        let (header, data) = split.context("not a safetensors file")?;
        Ok(Self { entries: serde_json::from_slice(header)?, data })
    }

    pub(crate) fn encoder(&self) -> Vec<u8> {
        Builder { weights: self, graph: Graph::default() }.encoder()
    }

    pub(crate) fn decoder(&self) -> Vec<u8> {
        Builder { weights: self, graph: Graph::default() }.decoder()
    }

    fn get(&self, name: &str) -> Option<(&[usize], &[u8])> {
        let Entry { shape, data_offsets: (from, to) } =
            self.entries.get(&format!("model.{name}"))?;
        Some((shape, &self.data[*from..*to]))
    }

    fn tensor(&self, name: &str) -> (&[usize], &[u8]) {
        self.get(name).expect("every size of Whisper has this tensor")
    }

    fn layers(&self, part: &str) -> usize {
        (0..).take_while(|at| self.get(&format!("{part}.layers.{at}.fc1.bias")).is_some()).count()
    }

    fn width(&self) -> i64 {
        self.tensor("encoder.conv1.bias").0[0] as i64
    }
}

struct Builder<'a> {
    weights: &'a Weights<'a>,
    graph: Graph,
}

impl Builder<'_> {
    /// From `audio` and `positions` (one for each 20 ms) to the keys and values that each layer of the decoder attends to.
    fn encoder(mut self) -> Vec<u8> {
        let audio = self.graph.input("audio", Type::F32, 1);
        let mut x = spectrogram(&mut self.graph, &audio);
        for (name, stride) in [("encoder.conv1", 1), ("encoder.conv2", 2)] {
            let [weight, bias] = self.weight_and_bias(name);
            let attributes = [Ints("pads", &[1, 1]), Ints("strides", &[stride])];
            x = self.graph.op_with("Conv", &[&x, &weight, &bias], &attributes);
            x = self.graph.op("Gelu", &[&x]);
        }
        x = self.graph.reshape(&x, &[self.weights.width(), -1]);
        x = self.graph.transpose(&x, &[1, 0]);
        x = self.add_positions("encoder", &x);
        for layer in 0..self.weights.layers("encoder") {
            let attention = format!("encoder.layers.{layer}.self_attn");
            let normal = self.normalize(&format!("{attention}_layer_norm"), &x);
            let memory = self.keys_and_values(&attention, &normal);
            let attended = self.attend(&attention, &normal, &memory, None);
            x = self.graph.op("Add", &[&x, &attended]);
            x = self.feed_forward(&format!("encoder.layers.{layer}"), &x);
        }
        x = self.normalize("encoder.layer_norm", &x);
        for layer in 0..self.weights.layers("decoder") {
            let [keys, values] =
                self.keys_and_values(&format!("decoder.layers.{layer}.encoder_attn"), &x);
            self.graph.output(&format!("audio_keys_{layer}"), &keys);
            self.graph.output(&format!("audio_values_{layer}"), &values);
        }
        self.graph.finish()
    }

    /// From `tokens` to the log-probabilities of what follows those that `rows` names, and to the best token after `bias`.
    fn decoder(mut self) -> Vec<u8> {
        let tokens = self.graph.input("tokens", Type::I64, 1);
        let mut x = self.embed(&tokens);
        x = self.add_positions("decoder", &x);
        let mask = self.graph.input("mask", Type::F32, 2);
        let rows = self.graph.input("rows", Type::I64, 1);
        let bias = self.graph.input("bias", Type::F32, 1);
        for layer in 0..self.weights.layers("decoder") {
            x = self.decoder_layer(layer, &x, &mask);
        }
        x = self.graph.op("Gather", &[&x, &rows]);
        x = self.normalize("decoder.layer_norm", &x);
        x = self.linear("decoder.embed_tokens", &x);
        x = self.graph.op("LogSoftmax", &[&x]);
        self.graph.output("scores", &x);
        x = self.graph.op("Add", &[&x, &bias]);
        x = self.graph.op_with("ArgMax", &[&x], &[Int("axis", 1)]);
        self.graph.output("best", &x);
        self.graph.finish()
    }

    fn decoder_layer(&mut self, layer: usize, x: &str, mask: &str) -> String {
        let attention = format!("decoder.layers.{layer}.self_attn");
        let normal = self.normalize(&format!("{attention}_layer_norm"), x);
        let mut memory = self.keys_and_values(&attention, &normal);
        for (new, (kind, axis)) in memory.iter_mut().zip([("keys", 2), ("values", 1)]) {
            let past = self.graph.input(&format!("past_{kind}_{layer}"), Type::F32, 3);
            *new = self.graph.op_with("Concat", &[&past, new], &[Int("axis", axis)]);
            self.graph.output(&format!("{kind}_{layer}"), new);
        }
        let attended = self.attend(&attention, &normal, &memory, Some(mask));
        let x = self.graph.op("Add", &[x, &attended]);

        let attention = format!("decoder.layers.{layer}.encoder_attn");
        let normal = self.normalize(&format!("{attention}_layer_norm"), &x);
        let audio = ["keys", "values"]
            .map(|kind| self.graph.input(&format!("audio_{kind}_{layer}"), Type::F32, 3));
        let attended = self.attend(&attention, &normal, &audio, None);
        let x = self.graph.op("Add", &[&x, &attended]);
        self.feed_forward(&format!("decoder.layers.{layer}"), &x)
    }

    fn embed(&mut self, tokens: &str) -> String {
        let (shape, bytes) = self.weights.tensor("decoder.embed_tokens.weight");
        let (table, scales) = quantize(bytes, shape[1], 127.0, (shape[1], 1));
        let table = self.graph.constant(Type::I8, shape, &table);
        let scales = self.graph.floats(&[shape[0], 1], &scales);
        let [rows, scales] = [table, scales].map(|all| self.graph.op("Gather", &[&all, tokens]));
        let rows = self.graph.op_with("Cast", &[&rows], &[Int("to", Type::F32 as i64)]);
        self.graph.op("Mul", &[&rows, &scales])
    }

    fn add_positions(&mut self, part: &str, x: &str) -> String {
        let positions = self.graph.input("positions", Type::I64, 1);
        let table = self.copy(&format!("{part}.embed_positions.weight"));
        let rows = self.graph.op("Gather", &[&table, &positions]);
        self.graph.op("Add", &[x, &rows])
    }

    /// Keys are `[head, 64, time]`, and values `[head, time, 64]`.
    fn keys_and_values(&mut self, attention: &str, x: &str) -> [String; 2] {
        [("k", [1, 2, 0]), ("v", [1, 0, 2])]
            .map(|(kind, order)| self.heads(&format!("{attention}.{kind}_proj"), x, &order))
    }

    fn heads(&mut self, projection: &str, x: &str, order: &[i64]) -> String {
        let x = self.linear(projection, x);
        let x = self.graph.reshape(&x, &[0, -1, HEAD_WIDTH as i64]);
        self.graph.transpose(&x, order)
    }

    fn attend(&mut self, name: &str, x: &str, memory: &[String; 2], mask: Option<&str>) -> String {
        let mut x = self.heads(&format!("{name}.q_proj"), x, &[1, 0, 2]);
        x = self.graph.op_float("Mul", &x, (HEAD_WIDTH as f32).sqrt().recip());
        x = self.graph.op("MatMul", &[&x, &memory[0]]);
        if let Some(mask) = mask {
            x = self.graph.op("Add", &[&x, mask]);
        }
        x = self.graph.op("Softmax", &[&x]);
        x = self.graph.op("MatMul", &[&x, &memory[1]]);
        x = self.graph.transpose(&x, &[1, 0, 2]);
        x = self.graph.reshape(&x, &[-1, self.weights.width()]);
        self.linear(&format!("{name}.out_proj"), &x)
    }

    fn feed_forward(&mut self, layer: &str, input: &str) -> String {
        let mut x = self.normalize(&format!("{layer}.final_layer_norm"), input);
        x = self.linear(&format!("{layer}.fc1"), &x);
        x = self.graph.op("Gelu", &[&x]);
        x = self.linear(&format!("{layer}.fc2"), &x);
        self.graph.op("Add", &[input, &x])
    }

    fn linear(&mut self, name: &str, x: &str) -> String {
        let (shape, bytes) = self.weights.tensor(&format!("{name}.weight"));
        let (outputs, inputs) = (shape[0], shape[1]);
        let (matrix, scales) = quantize(bytes, inputs, MATRIX_WEIGHT_MAX, (1, outputs));
        let matrix = self.graph.constant(Type::I8, &[inputs, outputs], &matrix);
        let scales = self.graph.floats(&[outputs], &scales);
        // An empty name leaves an optional input out.
        let bias = self.weights.get(&format!("{name}.bias"));
        let bias = bias.map(|(shape, bytes)| self.graph.constant(Type::F32, shape, bytes));
        self.graph
            .op("DynamicQuantizeMatMul", &[x, &matrix, &scales, "", &bias.unwrap_or_default()])
    }

    fn normalize(&mut self, name: &str, x: &str) -> String {
        let [weight, bias] = self.weight_and_bias(name);
        self.graph.op("LayerNormalization", &[x, &weight, &bias])
    }

    fn weight_and_bias(&mut self, name: &str) -> [String; 2] {
        ["weight", "bias"].map(|kind| self.copy(&format!("{name}.{kind}")))
    }

    fn copy(&mut self, name: &str) -> String {
        let (shape, bytes) = self.weights.tensor(name);
        self.graph.constant(Type::F32, shape, bytes)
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

/// The log-mel spectrogram, as `[1, band, frame]`. The Fourier transform is a convolution.
fn spectrogram(graph: &mut Graph, audio: &str) -> String {
    let mut waves = Vec::new();
    for wave in [f64::cos, f64::sin] {
        for bin in 0..BINS {
            let angles = (0..FRAME).map(|sample| TAU * sample as f64 / FRAME as f64);
            waves.extend(angles.map(|at| ((0.5 - 0.5 * at.cos()) * wave(at * bin as f64)) as f32));
        }
    }
    let waves = graph.floats(&[2 * BINS, 1, FRAME], &waves);
    // Each band sums the squares of both the real and the imaginary parts.
    let filters: Vec<f32> = (0..BANDS).flat_map(|band| mel_filter(band).repeat(2)).collect();
    let filters = graph.floats(&[BANDS, 2 * BINS], &filters);

    let mut x = graph.reshape(audio, &[1, 1, -1]);
    let half = FRAME as i64 / 2;
    x = graph.op_with(
        "Conv",
        &[&x, &waves],
        &[Ints("strides", &[HOP]), Ints("pads", &[half, half - HOP])],
    );
    x = graph.op("Mul", &[&x, &x]);
    x = graph.op("MatMul", &[&filters, &x]);
    x = graph.op_float("Max", &x, 1e-10);
    x = graph.op("Log", &[&x]);
    x = graph.op_float("Mul", &x, std::f32::consts::LOG10_E);
    let loudest = graph.op("ReduceMax", &[&x]);
    let floor = graph.op_float("Sub", &loudest, 8.0);
    x = graph.op("Max", &[&x, &floor]);
    x = graph.op_float("Add", &x, 4.0);
    graph.op_float("Div", &x, 4.0)
}

/// A triangle of area 1 on Slaney's mel scale, which is linear up to 1 kHz (15 mel) and logarithmic from there to 8 kHz.
fn mel_filter(band: usize) -> Vec<f32> {
    let step = 6.4_f64.ln() / 27.0;
    let top = 15.0 + 8_f64.ln() / step;
    let [low, middle, high] = [band, band + 1, band + 2].map(|edge| {
        let mel = top * edge as f64 / (BANDS + 1) as f64;
        if mel < 15.0 { mel * 1000.0 / 15.0 } else { 1000.0 * ((mel - 15.0) * step).exp() }
    });
    let weight = |bin| {
        let hz = bin as f64 * 16_000.0 / FRAME as f64;
        let height = ((hz - low) / (middle - low)).min((high - hz) / (high - middle));
        (height.max(0.0) * 2.0 / (high - low)) as f32
    };
    (0..BINS).map(weight).collect()
}
