// Judges the last seconds of a call's audio from the browser's WebRTC statistics.

export interface AudioQuality {
  /** Percentages of packets. */
  lossIn: number;
  lossOut: number;
  /** Of the worse direction. */
  jitterMs: number;
  rttMs: number;
}

export type AudioFault = keyof AudioQuality;

/** A figure at its limit is a fault. The first one is reported. */
const LIMITS: AudioQuality = { lossOut: 5, lossIn: 5, jitterMs: 50, rttMs: 400 };

/** Loss is measured over this time, and a warning outlasts its cause by as much, so that it does not flicker. */
const WINDOW_MS = 5_000;

/** One second of audio. Among fewer packets, a single lost one would look like a fault. */
const PACKETS_MIN = 50;

interface Sample {
  at: number;
  /** The stream that the counters belong to. */
  id: string | undefined;
  lost: number;
  received: number;
}

export class AudioMeter {
  quality: AudioQuality | undefined;
  fault: AudioFault | undefined;
  private faultAt = 0;
  private samples: Sample[] = [];
  /** The time of the node's report at the first sample. That report may be about the previous call. */
  private staleReport: number | undefined;

  add(report: RTCStatsReport, at: number): void {
    const stats = [...report.values()];
    const latest = (type: string, time: string) =>
      stats.filter((stat) => stat.type === type).sort((a, b) => (b[time] ?? 0) - (a[time] ?? 0))[0];
    const incoming = latest("inbound-rtp", "lastPacketReceivedTimestamp");
    const remote = latest("remote-inbound-rtp", "timestamp");
    const pair = stats.find((stat) => stat.type === "candidate-pair" && stat.nominated);
    this.staleReport ??= remote?.timestamp ?? 0;
    const outgoing = remote?.timestamp === this.staleReport ? undefined : remote;

    const last: Sample = {
      at,
      id: incoming?.id,
      lost: incoming?.packetsLost ?? 0,
      received: incoming?.packetsReceived ?? 0,
    };
    // After a failover the counters start again.
    const recent = this.samples.filter(
      (old) => at - old.at <= WINDOW_MS && old.id === last.id && old.received <= last.received,
    );
    this.samples = [...recent, last];
    const first = recent[0] ?? last;
    const lost = Math.max(0, last.lost - first.lost);
    const expected = lost + last.received - first.received;
    const isReceiving = expected >= PACKETS_MIN;

    const quality: AudioQuality = {
      lossIn: isReceiving ? Math.round((100 * lost) / expected) : 0,
      lossOut: Math.round(100 * (outgoing?.fractionLost ?? 0)),
      jitterMs: Math.round(1_000 * Math.max((isReceiving && incoming.jitter) || 0, outgoing?.jitter ?? 0)),
      rttMs: Math.round(1_000 * (pair?.currentRoundTripTime ?? 0)),
    };
    const fault = (Object.keys(LIMITS) as AudioFault[]).find((name) => quality[name] >= LIMITS[name]);
    if (fault) this.faultAt = at;
    if (fault || at - this.faultAt >= WINDOW_MS) this.fault = fault;
    this.quality = quality;
  }
}
