// Where an audio element plays: on the device that the person chose, or on the default one while that is missing.

export class AudioOutput {
  /** Whether another device is in use than the person chose. */
  isSubstitute = false;

  constructor(
    readonly element: HTMLAudioElement,
    private readonly storageKey: string,
  ) {}

  /** Uses this device and remembers it. An empty id is the default device. A failure changes nothing. */
  async choose(device: string, name: string): Promise<void> {
    await this.element.setSinkId(device);
    localStorage.setItem(this.storageKey, device);
    localStorage.setItem(`${this.storageKey}-name`, name);
    this.isSubstitute = false;
  }

  /** Returns to the chosen device if it is plugged in. */
  readonly restore = async (): Promise<void> => {
    const chosen = localStorage.getItem(this.storageKey);
    if (!chosen) return;
    try {
      // `setSinkId` accepts the current id without a check, even after that device was unplugged.
      const devices = (await navigator.mediaDevices.enumerateDevices()).filter(({ kind }) => kind === "audiooutput");
      // Some browsers give the devices new ids on every visit.
      const name = localStorage.getItem(`${this.storageKey}-name`);
      const found =
        devices.find(({ deviceId }) => deviceId === chosen) ?? devices.find(({ label }) => name && label === name);
      await this.element.setSinkId(found?.deviceId ?? "");
      this.isSubstitute = !found;
    } catch {
      this.isSubstitute = true;
      await this.element.setSinkId("").catch(() => undefined);
    }
  };
}
