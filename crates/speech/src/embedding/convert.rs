//! Builds the sentence embedding, a BERT with mean pooling, as an ONNX graph with 8-bit weights.

use crate::graph::Attribute::{Float, Int, Ints};
use crate::graph::{Graph, Type, Weights};

const LAYERS: usize = 12;
const HEADS: i64 = 12;
const HEAD_WIDTH: i64 = 32;
const EPSILON: f32 = 1e-12;

/// From the `tokens` and `positions` of one text to its `embedding`, which has length 1.
pub(crate) fn graph(file: &[u8]) -> anyhow::Result<Vec<u8>> {
    let mut builder = Builder { weights: Weights::read(file, "")?, graph: Graph::default() };
    let mut x = builder.inputs();
    for layer in 0..LAYERS {
        x = builder.attend(&format!("encoder.layer.{layer}.attention"), &x);
        x = builder.feed_forward(&format!("encoder.layer.{layer}"), &x);
    }
    let mut graph = builder.graph;
    x = graph.op_with("ReduceMean", &[&x], &[Ints("axes", &[0]), Int("keepdims", 0)]);
    let length = graph.op("ReduceL2", &[&x]);
    x = graph.op("Div", &[&x, &length]);
    graph.output("embedding", &x);
    Ok(graph.finish("embedding"))
}

struct Builder<'a> {
    weights: Weights<'a>,
    graph: Graph,
}

impl Builder<'_> {
    fn inputs(&mut self) -> String {
        let Self { weights, graph } = self;
        let [tokens, positions] =
            ["tokens", "positions"].map(|name| graph.input(name, Type::I64, 1));
        let words = weights.embed(graph, "embeddings.word_embeddings", &tokens);
        let table = weights.copy(graph, "embeddings.position_embeddings.weight");
        let positions = graph.op("Gather", &[&table, &positions]);
        // A single text has the first token type throughout.
        let (shape, types) = weights.tensor("embeddings.token_type_embeddings.weight");
        let first = graph.constant(Type::F32, &shape[1..], &types[..types.len() / shape[0]]);
        let x = graph.op("Add", &[&words, &first]);
        self.add_and_normalize("embeddings", &x, &positions)
    }

    fn attend(&mut self, name: &str, input: &str) -> String {
        let Self { weights, graph } = self;
        let parts = [("query", [1, 0, 2]), ("key", [1, 2, 0]), ("value", [1, 0, 2])];
        let [queries, keys, values] = parts.map(|(part, order)| {
            let x = weights.linear(graph, &format!("{name}.self.{part}"), input);
            let x = graph.reshape(&x, &[-1, HEADS, HEAD_WIDTH]);
            graph.transpose(&x, &order)
        });
        let mut x = graph.op_float("Mul", &queries, (HEAD_WIDTH as f32).sqrt().recip());
        x = graph.op("MatMul", &[&x, &keys]);
        x = graph.op("Softmax", &[&x]);
        x = graph.op("MatMul", &[&x, &values]);
        x = graph.transpose(&x, &[1, 0, 2]);
        x = graph.reshape(&x, &[-1, HEADS * HEAD_WIDTH]);
        x = weights.linear(graph, &format!("{name}.output.dense"), &x);
        self.add_and_normalize(&format!("{name}.output"), &x, input)
    }

    fn feed_forward(&mut self, layer: &str, input: &str) -> String {
        let Self { weights, graph } = self;
        let mut x = weights.linear(graph, &format!("{layer}.intermediate.dense"), input);
        x = graph.op("Gelu", &[&x]);
        x = weights.linear(graph, &format!("{layer}.output.dense"), &x);
        self.add_and_normalize(&format!("{layer}.output"), &x, input)
    }

    fn add_and_normalize(&mut self, name: &str, x: &str, y: &str) -> String {
        let Self { weights, graph } = self;
        let sum = graph.op("Add", &[x, y]);
        let [weight, bias] = weights.weight_and_bias(graph, &format!("{name}.LayerNorm"));
        graph.op_with("LayerNormalization", &[&sum, &weight, &bias], &[Float("epsilon", EPSILON)])
    }
}
