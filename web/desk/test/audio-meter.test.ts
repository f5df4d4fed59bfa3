// The headset's warning follows the last seconds of a call, not its average.

import { expect, test } from "vitest";

import { AudioMeter } from "../src/audio-meter";

class Call {
  readonly meter = new AudioMeter();
  readonly incoming = { type: "inbound-rtp", id: "in", packetsLost: 0, packetsReceived: 0 };
  private now = 0;

  /** `lost` counts the packets of each second. */
  lasts(seconds: number, { packets = 50, lost = 0, fractionLost = 0, jitter = 0, rtt = 0.02 } = {}): AudioMeter {
    for (let second = 0; second < seconds; second++) {
      this.now += 1_000;
      this.incoming.packetsLost += lost;
      this.incoming.packetsReceived += packets - lost;
      const stats = {
        incoming: { ...this.incoming, jitter },
        remote: { type: "remote-inbound-rtp", timestamp: this.now - (this.now % 5_000), fractionLost },
        pair: { type: "candidate-pair", nominated: true, currentRoundTripTime: rtt },
      };
      this.meter.add(new Map(Object.entries(stats)), this.now);
    }
    return this.meter;
  }
}

test.each([
  [{ lost: 12 }, "lossIn", 24],
  [{ fractionLost: 0.24 }, "lossOut", 24],
  [{ jitter: 0.08 }, "jitterMs", 80],
  [{ rtt: 0.6 }, "rttMs", 600],
] as const)("%o after ten good minutes is a warning, which ends without flickering", (network, fault, figure) => {
  const call = new Call();
  expect(call.lasts(600, { lost: 1 }).fault).toBeUndefined();
  expect(call.lasts(5, network)).toMatchObject({ fault, quality: { [fault]: figure } });
  expect(call.lasts(3).fault).toBe(fault);
  expect(call.lasts(7).fault).toBeUndefined();
});

test("figures that are left from the previous call are no warning", () => {
  const call = new Call();
  call.incoming.packetsLost = 900;
  expect(call.lasts(4, { packets: 0, fractionLost: 0.5, jitter: 0.2 }).fault).toBeUndefined();
});

test("loss is measured anew after a failover", () => {
  const call = new Call();
  call.lasts(60, { lost: 1 });
  Object.assign(call.incoming, { packetsLost: 0, packetsReceived: 0 });
  expect(call.lasts(2, { lost: 12 }).quality?.lossIn).toBe(24);
});
