//! Builds Whisper's encoder and decoder as ONNX graphs from the published weights.
//!
//! The published graphs always process 30 seconds. These take a window of any length, compute the spectrogram themselves, and
//! have 8-bit weights. The decoder takes its positions and its attention mask as inputs, so one run can score several phrases.

use super::HEAD_WIDTH;
use super::spectrogram::spectrogram;
use crate::graph::Attribute::{Int, Ints};
use crate::graph::{Graph, Type, Weights};

/// The encoder and the decoder, from a safetensors file.
pub(crate) fn graphs(file: &[u8]) -> anyhow::Result<[Vec<u8>; 2]> {
    let weights = Weights::read(file, "model.")?;
    let builder = || Builder { weights: &weights, graph: Graph::default() };
    Ok([builder().encoder(), builder().decoder()])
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
            let [weight, bias] = self.weights.weight_and_bias(&mut self.graph, name);
            let attributes = [Ints("pads", &[1, 1]), Ints("strides", &[stride])];
            x = self.graph.op_with("Conv", &[&x, &weight, &bias], &attributes);
            x = self.graph.op("Gelu", &[&x]);
        }
        x = self.graph.reshape(&x, &[self.width(), -1]);
        x = self.graph.transpose(&x, &[1, 0]);
        x = self.add_positions("encoder", &x);
        for layer in 0..self.layers("encoder") {
            let attention = format!("encoder.layers.{layer}.self_attn");
            let normal = self.normalize(&format!("{attention}_layer_norm"), &x);
            let memory = self.keys_and_values(&attention, &normal);
            let attended = self.attend(&attention, &normal, &memory, None);
            x = self.graph.op("Add", &[&x, &attended]);
            x = self.feed_forward(&format!("encoder.layers.{layer}"), &x);
        }
        x = self.normalize("encoder.layer_norm", &x);
        for layer in 0..self.layers("decoder") {
            let [keys, values] =
                self.keys_and_values(&format!("decoder.layers.{layer}.encoder_attn"), &x);
            self.graph.output(&format!("audio_keys_{layer}"), &keys);
            self.graph.output(&format!("audio_values_{layer}"), &values);
        }
        self.graph.finish("whisper")
    }

    /// From `tokens` to the log-probabilities of what follows those that `rows` names, and to the best token after `bias`.
    fn decoder(mut self) -> Vec<u8> {
        let tokens = self.graph.input("tokens", Type::I64, 1);
        let mut x = self.weights.embed(&mut self.graph, "decoder.embed_tokens", &tokens);
        x = self.add_positions("decoder", &x);
        let mask = self.graph.input("mask", Type::F32, 2);
        let rows = self.graph.input("rows", Type::I64, 1);
        let bias = self.graph.input("bias", Type::F32, 1);
        for layer in 0..self.layers("decoder") {
            x = self.decoder_layer(layer, &x, &mask);
        }
        x = self.graph.op("Gather", &[&x, &rows]);
        x = self.normalize("decoder.layer_norm", &x);
        x = self.weights.linear(&mut self.graph, "decoder.embed_tokens", &x);
        x = self.graph.op("LogSoftmax", &[&x]);
        self.graph.output("scores", &x);
        x = self.graph.op("Add", &[&x, &bias]);
        x = self.graph.op_with("ArgMax", &[&x], &[Int("axis", 1)]);
        self.graph.output("best", &x);
        self.graph.finish("whisper")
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

    fn add_positions(&mut self, part: &str, x: &str) -> String {
        let positions = self.graph.input("positions", Type::I64, 1);
        let table = self.weights.copy(&mut self.graph, &format!("{part}.embed_positions.weight"));
        let rows = self.graph.op("Gather", &[&table, &positions]);
        self.graph.op("Add", &[x, &rows])
    }

    /// Keys are `[head, 64, time]`, and values `[head, time, 64]`.
    fn keys_and_values(&mut self, attention: &str, x: &str) -> [String; 2] {
        [("k", [1, 2, 0]), ("v", [1, 0, 2])]
            .map(|(kind, order)| self.heads(&format!("{attention}.{kind}_proj"), x, &order))
    }

    fn heads(&mut self, projection: &str, x: &str, order: &[i64]) -> String {
        let x = self.weights.linear(&mut self.graph, projection, x);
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
        x = self.graph.reshape(&x, &[-1, self.width()]);
        self.weights.linear(&mut self.graph, &format!("{name}.out_proj"), &x)
    }

    fn feed_forward(&mut self, layer: &str, input: &str) -> String {
        let mut x = self.normalize(&format!("{layer}.final_layer_norm"), input);
        x = self.weights.linear(&mut self.graph, &format!("{layer}.fc1"), &x);
        x = self.graph.op("Gelu", &[&x]);
        x = self.weights.linear(&mut self.graph, &format!("{layer}.fc2"), &x);
        self.graph.op("Add", &[input, &x])
    }

    fn normalize(&mut self, name: &str, x: &str) -> String {
        let [weight, bias] = self.weights.weight_and_bias(&mut self.graph, name);
        self.graph.op("LayerNormalization", &[x, &weight, &bias])
    }

    fn layers(&self, part: &str) -> usize {
        (0..)
            .take_while(|at| self.weights.get(&format!("{part}.layers.{at}.fc1.bias")).is_some())
            .count()
    }

    fn width(&self) -> i64 {
        self.weights.tensor("encoder.conv1.bias").0[0] as i64
    }
}
