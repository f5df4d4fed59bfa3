// The phone's microphone: the one that the person chose, or the browser's default while that one is missing.

const CHOICE = "tandem.microphone";

const PROCESSING = { echoCancellation: true, noiseSuppression: true, autoGainControl: true };

/** Browsers may ignore a device id that is not `exact`. */
function request(device: string | null): Promise<MediaStream> {
  const audio = device ? { ...PROCESSING, deviceId: { exact: device } } : PROCESSING;
  return navigator.mediaDevices.getUserMedia({ audio });
}

function requestUsual(): Promise<MediaStream> {
  const chosen = localStorage.getItem(CHOICE);
  return request(chosen).catch((error: Error) =>
    chosen && error.name !== "NotAllowedError" ? request(null) : Promise.reject(error),
  );
}

function release(stream: MediaStream | undefined): void {
  for (const track of stream?.getTracks() ?? []) track.stop();
}

export class Microphone {
  stream: MediaStream | undefined;
  private pending: Promise<MediaStream> | undefined;

  get track(): MediaStreamTrack | undefined {
    return this.stream?.getAudioTracks()[0];
  }

  /** False once it is unplugged, or the permission is withdrawn. */
  get isLive(): boolean {
    return this.track?.readyState === "live";
  }

  get isOpening(): boolean {
    return this.pending !== undefined;
  }

  /** Whether another one is in use than the person chose. */
  get isSubstitute(): boolean {
    const chosen = localStorage.getItem(CHOICE);
    return chosen !== null && chosen !== this.track?.getSettings().deviceId;
  }

  /**
   * Opens this device and remembers it, or else the usual one. A failure changes nothing. Resolves to false if a later
   * `open` or `close` has overtaken it.
   */
  async open(device?: string): Promise<boolean> {
    const pending = device ? request(device) : requestUsual();
    this.pending = pending;
    try {
      const stream = await pending;
      if (pending !== this.pending) {
        release(stream);
        return false;
      }
      this.close();
      this.stream = stream;
    } catch (error) {
      if (pending !== this.pending) return false;
      this.pending = undefined;
      throw error;
    }
    if (device) localStorage.setItem(CHOICE, device);
    return true;
  }

  close(): void {
    release(this.stream);
    this.stream = undefined;
    this.pending = undefined;
  }
}
