//! Writes an ONNX file. The numbers are the field numbers of `onnx.proto`.

/// The element types of `TensorProto.DataType`.
#[derive(Clone, Copy)]
pub(crate) enum Type {
    F32 = 1,
    I8 = 3,
    I64 = 7,
}

#[derive(Clone, Copy)]
pub(crate) enum Attribute<'a> {
    Float(&'a str, f32),
    Int(&'a str, i64),
    Ints(&'a str, &'a [i64]),
}

/// A Protocol Buffers message.
#[derive(Default)]
struct Message(Vec<u8>);

impl Message {
    fn varint(&mut self, mut value: u64) {
        while value >= 0x80 {
            self.0.push(value as u8 | 0x80);
            value >>= 7;
        }
        self.0.push(value as u8);
    }

    fn int(&mut self, field: u64, value: i64) -> &mut Self {
        self.varint(field << 3);
        self.varint(value.cast_unsigned());
        self
    }

    fn float(&mut self, field: u64, value: f32) -> &mut Self {
        self.varint(field << 3 | 5);
        self.0.extend(value.to_le_bytes());
        self
    }

    fn bytes(&mut self, field: u64, value: impl AsRef<[u8]>) -> &mut Self {
        self.varint(field << 3 | 2);
        self.varint(value.as_ref().len() as u64);
        self.0.extend_from_slice(value.as_ref());
        self
    }
}

impl AsRef<[u8]> for Message {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

fn message() -> Message {
    Message::default()
}

/// ONNX Runtime's own operators.
const RUNTIME_DOMAIN: &str = "com.microsoft";
const RUNTIME_OPERATORS: [&str; 2] = ["DynamicQuantizeMatMul", "Gelu"];

/// A graph under construction. Its methods return the name of the value that they add.
#[derive(Default)]
pub(crate) struct Graph {
    message: Message,
    values: usize,
}

impl Graph {
    /// An input with `rank` dimensions of any size.
    pub(crate) fn input(&mut self, name: &str, element: Type, rank: usize) -> String {
        let mut shape = message();
        for _ in 0..rank {
            shape.bytes(1, "");
        }
        let mut kind = message();
        kind.bytes(1, message().int(1, element as i64).bytes(2, shape));
        self.message.bytes(11, message().bytes(1, name).bytes(2, kind));
        name.to_owned()
    }

    pub(crate) fn output(&mut self, name: &str, value: &str) {
        self.message.bytes(1, message().bytes(1, value).bytes(2, name).bytes(4, "Identity"));
        self.message.bytes(12, message().bytes(1, name));
    }

    /// A constant from little-endian bytes.
    pub(crate) fn constant(&mut self, element: Type, shape: &[usize], bytes: &[u8]) -> String {
        let (name, mut tensor) = (self.name(), message());
        for size in shape {
            tensor.int(1, *size as i64);
        }
        self.message.bytes(5, tensor.int(2, element as i64).bytes(8, &name).bytes(9, bytes));
        name
    }

    pub(crate) fn floats(&mut self, shape: &[usize], values: &[f32]) -> String {
        let bytes: Vec<u8> = values.iter().flat_map(|value| value.to_le_bytes()).collect();
        self.constant(Type::F32, shape, &bytes)
    }

    pub(crate) fn op(&mut self, operator: &str, inputs: &[&str]) -> String {
        self.op_with(operator, inputs, &[])
    }

    /// An operator whose second input is a number.
    pub(crate) fn op_float(&mut self, operator: &str, input: &str, value: f32) -> String {
        let value = self.floats(&[], &[value]);
        self.op(operator, &[input, &value])
    }

    pub(crate) fn op_with(
        &mut self,
        operator: &str,
        inputs: &[&str],
        attributes: &[Attribute<'_>],
    ) -> String {
        let (name, mut node) = (self.name(), message());
        for input in inputs {
            node.bytes(1, input);
        }
        node.bytes(2, &name).bytes(4, operator);
        for attribute in attributes {
            let mut encoded = message();
            match *attribute {
                Attribute::Float(name, value) => encoded.bytes(1, name).float(2, value).int(20, 1),
                Attribute::Int(name, value) => encoded.bytes(1, name).int(3, value).int(20, 2),
                Attribute::Ints(name, values) => values
                    .iter()
                    .fold(encoded.bytes(1, name), |encoded, value| encoded.int(8, *value))
                    .int(20, 7),
            };
            node.bytes(5, encoded);
        }
        if RUNTIME_OPERATORS.contains(&operator) {
            node.bytes(7, RUNTIME_DOMAIN);
        }
        self.message.bytes(1, node);
        name
    }

    pub(crate) fn reshape(&mut self, value: &str, shape: &[i64]) -> String {
        let bytes: Vec<u8> = shape.iter().flat_map(|size| size.to_le_bytes()).collect();
        let shape = self.constant(Type::I64, &[shape.len()], &bytes);
        self.op("Reshape", &[value, &shape])
    }

    pub(crate) fn transpose(&mut self, value: &str, order: &[i64]) -> String {
        self.op_with("Transpose", &[value], &[Attribute::Ints("perm", order)])
    }

    /// The bytes of the file.
    pub(crate) fn finish(mut self, name: &str) -> Vec<u8> {
        let mut model = message();
        model.int(1, 8);
        model.bytes(8, message().int(2, 17));
        model.bytes(8, message().bytes(1, RUNTIME_DOMAIN).int(2, 1));
        model.bytes(7, self.message.bytes(2, name));
        model.0
    }

    fn name(&mut self) -> String {
        self.values += 1;
        format!("_{}", self.values)
    }
}
