//! The number of free agents less the number of customers who need one, at one future moment, as a random variable.
//!
//! It is a sum of independent events. Its distribution is exact while it is narrow, and then normal with a correction for
//! skew, so that the cost stays linear in the number of agents.

/// Above this variance the approximation takes over.
const EXACT_VARIANCE_MAX: f64 = 6.0;

/// Chances below this are dropped from the ends of the exact distribution.
const NEGLIGIBLE: f64 = 1e-7;

#[derive(Clone, Debug)]
pub(crate) struct Balance {
    /// The value that `exact[0]` stands for.
    lowest: i64,
    exact: Vec<f64>,
    mean: f64,
    variance: f64,
    third_moment: f64,
}

impl Balance {
    pub(crate) fn new(value: i64) -> Self {
        Self {
            lowest: value,
            exact: vec![1.0],
            mean: value as f64,
            variance: 0.0,
            third_moment: 0.0,
        }
    }

    /// An agent is free by then with this chance.
    pub(crate) fn add_agent(&mut self, chance: f64) {
        let (yes, no) = (chance, 1.0 - chance);
        self.mean += yes;
        self.variance += yes * no;
        self.third_moment += yes * no * (no - yes);
        if self.variance > EXACT_VARIANCE_MAX || yes < NEGLIGIBLE {
            return;
        }
        let mut below = 0.0;
        for value in &mut self.exact {
            (*value, below) = (*value * no + below * yes, *value);
        }
        if below * yes >= NEGLIGIBLE {
            self.exact.push(below * yes);
        }
        if self.exact.len() > 1 && self.exact[0] < NEGLIGIBLE {
            self.exact.remove(0);
            self.lowest += 1;
        }
    }

    /// A customer needs an agent by then with this chance.
    pub(crate) fn add_customer(&mut self, chance: f64) {
        self.lowest -= 1;
        self.mean -= 1.0;
        self.add_agent(1.0 - chance);
    }

    /// The chance that no agent is left for one more customer.
    pub(crate) fn shortage(&self) -> f64 {
        if self.variance <= EXACT_VARIANCE_MAX {
            return self.exact.iter().take(usize::try_from(1 - self.lowest).unwrap_or(0)).sum();
        }
        let deviation = self.variance.sqrt();
        let z = ((0.5 - self.mean) / deviation).clamp(-6.0, 6.0);
        let z = z - self.third_moment / deviation.powi(3) * (z * z - 1.0) / 6.0;
        // A logistic approximation of the normal distribution.
        1.0 / (1.0 + (-1.5976 * z - 0.070_566 * z.powi(3)).exp())
    }
}

#[cfg(test)]
mod tests {
    use super::Balance;

    #[test]
    fn one_agent_is_short_if_either_of_two_customers_answers() {
        let mut balance = Balance::new(1);
        balance.add_customer(0.3);
        balance.add_customer(0.5);
        assert!((balance.shortage() - 0.65).abs() < 1e-9);
    }

    #[test]
    fn the_approximation_agrees_with_the_binomial_tail() {
        let mut balance = Balance::new(40);
        (0..100).for_each(|_| balance.add_customer(0.3));
        // P(X >= 40) for 100 trials with a chance of 0.3.
        assert!((balance.shortage() - 0.020_99).abs() < 0.001, "{}", balance.shortage());
    }
}
