//! How long something lasts, learnt as a rate of ending at each age.
//!
//! Rates count what still goes on, too. A table of finished calls would hold only short ones at first, and would promise
//! agents who do not come.

/// Ages are told apart by the second up to here. Each later bin is a fifth wider than the one before.
const FINE_SECONDS: usize = 32;
const GROWTH: f64 = 1.2;

/// The last bin begins after about an hour and has no end.
pub(crate) const BINS: usize = 60;

/// Seconds of an outlook. Anything older is treated as this old.
const SPAN: usize = 128;

pub(crate) fn bin(age: f64) -> usize {
    let fine = FINE_SECONDS as f64;
    if age < fine {
        return age as usize;
    }
    (FINE_SECONDS + ((age / fine).ln() / GROWTH.ln()) as usize).min(BINS - 1)
}

/// An age in the middle of a bin.
pub(crate) fn age_of(bin: usize) -> f64 {
    match bin.checked_sub(FINE_SECONDS) {
        None => bin as f64 + 0.5,
        Some(coarse) => FINE_SECONDS as f64 * GROWTH.powf(coarse as f64 + 0.5),
    }
}

/// Endings a second, by age.
#[derive(Clone, Debug)]
pub(crate) struct Rate {
    endings: [f64; BINS],
    seconds: [f64; BINS],
    prior: f64,
}

impl Rate {
    /// `prior` holds for an age until enough has been seen of it.
    pub(crate) fn new(prior: f64) -> Self {
        Self { endings: [0.0; BINS], seconds: [0.0; BINS], prior }
    }

    /// Something was watched for these `seconds`, and has `ended` at this age or goes on.
    pub(crate) fn note(&mut self, age: f64, seconds: f64, ended: bool) {
        let bin = bin(age);
        self.seconds[bin] += seconds;
        self.endings[bin] += f64::from(ended);
    }

    pub(crate) fn fade(&mut self, factor: f64) {
        self.endings.iter_mut().chain(&mut self.seconds).for_each(|sum| *sum *= factor);
    }

    pub(crate) fn at(&self, age: f64) -> f64 {
        const PRIOR_ENDINGS: f64 = 0.1;
        let bin = bin(age);
        (self.endings[bin] + PRIOR_ENDINGS) / (self.seconds[bin] + PRIOR_ENDINGS / self.prior)
    }
}

/// For each age: the chance that something still goes on, and the chance that it has ended in the wanted way, counted so
/// that it is 0 at the end of the table.
#[derive(Clone, Debug)]
pub(crate) struct Outlook {
    going: [f64; SPAN + 1],
    ended: [f64; SPAN + 1],
}

impl Outlook {
    /// `other` is the rate of endings of another kind, such as calls that nobody answers.
    pub(crate) fn new(wanted: &Rate, other: Option<&Rate>) -> Self {
        let mut outlook = Self { going: [1.0; SPAN + 1], ended: [0.0; SPAN + 1] };
        for second in 0..SPAN {
            let wanted = wanted.at(second as f64);
            let all = wanted + other.map_or(0.0, |other| other.at(second as f64));
            let ending = outlook.going[second] * (1.0 - (-all.min(3.0)).exp());
            outlook.going[second + 1] = outlook.going[second] - ending;
            outlook.ended[second + 1] = ending * wanted / all;
        }
        // Sums of what is yet to come keep their precision at ages that hardly anything reaches.
        let mut to_come = 0.0;
        for value in outlook.ended.iter_mut().rev() {
            (*value, to_come) = (-to_come, to_come + *value);
        }
        outlook
    }

    /// The chance that something of this age ends in the wanted way within so many seconds.
    pub(crate) fn within(&self, age: f64, seconds: f64) -> f64 {
        let age = age.min(SPAN as f64 * 0.75);
        let ended = read(&self.ended, age + seconds.max(0.0)) - read(&self.ended, age);
        (ended / read(&self.going, age)).clamp(0.0, 1.0)
    }

    /// The age by which this share of the wanted endings has happened, among those of the first `seconds`.
    pub(crate) fn quantile(&self, share: f64, seconds: f64) -> f64 {
        let wanted = self.ended[0] + share * (read(&self.ended, seconds) - self.ended[0]);
        let after = self.ended.partition_point(|ended| *ended < wanted).clamp(1, SPAN);
        let step = self.ended[after] - self.ended[after - 1];
        after as f64 - (self.ended[after] - wanted) / step.max(f64::MIN_POSITIVE)
    }
}

fn read(table: &[f64; SPAN + 1], age: f64) -> f64 {
    let second = (age as usize).min(SPAN - 1);
    let part = (age - second as f64).min(1.0);
    table[second] * (1.0 - part) + table[second + 1] * part
}
