//! Whisper's spectrogram as ONNX operators.

use std::f64::consts::TAU;

use crate::graph::Attribute::Ints;
use crate::graph::Graph;

/// Whisper's spectrogram: 25 ms of 16 kHz audio every 10 ms, in 80 bands.
const FRAME: usize = 400;
const HOP: i64 = 160;
const BINS: usize = FRAME / 2 + 1;
const BANDS: usize = 80;

/// The log-mel spectrogram, as `[1, band, frame]`. The Fourier transform is a convolution.
pub(super) fn spectrogram(graph: &mut Graph, audio: &str) -> String {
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
