// The fields of the centre's own settings: country, logo, colour and modules.

import { App, Button, Checkbox, InputNumber, Select, Switch, Upload } from "antd";
import { type ReactElement, useState } from "react";

import { useText } from "../context";
import { COUNTRIES, countryOf, numberingOf } from "./countries";
import type { Special } from "./special";
import { listIn } from "./values";
import { word, wordOf } from "./words";

export function Country({ label, entry, set, table }: Special): ReactElement {
  const { t, language } = useText();
  const [country, setCountry] = useState(entry["numbering"] ? (countryOf(entry) ?? "other") : null);
  const [own, english] = [language, "en"].map((locale) => new Intl.DisplayNames(locale, { type: "region" }));
  const options = Object.entries(COUNTRIES).map(([value, [code]]) => ({
    value,
    label: `${own?.of(value)} +${code}`,
    english: english?.of(value),
  }));
  options.sort((one, other) => one.label.localeCompare(other.label, language));
  return (
    <div className="set-rows">
      <Select
        showSearch={{ optionFilterProp: ["label", "english"] }}
        aria-label={label}
        value={country}
        options={[{ value: "other", label: t("adminOtherCountry"), english: "" }, ...options]}
        onChange={(to) => {
          setCountry(to);
          set({ numbering: numberingOf(to) });
        }}
      />
      {country && (
        <details open={country === "other"}>
          <summary className="small">{t("adminPrefixes")}</summary>
          {table("numbering")}
        </details>
      )}
    </div>
  );
}

/** Twice the size at which it is shown. Even as noise, such a picture is within the node's limit. */
const [LOGO_WIDTH, LOGO_HEIGHT] = [144, 56];
const PICTURE_MEGABYTES_MAX = 10;

async function logoFrom(file: File): Promise<string> {
  if (file.size > PICTURE_MEGABYTES_MAX * 2 ** 20) throw new RangeError("the picture is too large");
  const image = Object.assign(new Image(), { src: URL.createObjectURL(file) });
  await image.decode().finally(() => URL.revokeObjectURL(image.src));
  const scale = Math.min(LOGO_WIDTH / image.width, LOGO_HEIGHT / image.height);
  const [width, height] = [Math.ceil(image.width * scale), Math.ceil(image.height * scale)];
  const canvas = Object.assign(document.createElement("canvas"), { width, height });
  const context = canvas.getContext("2d");
  if (context) context.imageSmoothingQuality = "high";
  context?.drawImage(image, 0, 0, width, height);
  return canvas.toDataURL("image/png");
}

export function Logo({ label, entry, set }: Special): ReactElement {
  const { t } = useText();
  const { message } = App.useApp();
  const logo = entry["logo"] as string | undefined;
  function take(file: File): false {
    logoFrom(file).then(
      (url) => set({ logo: url }),
      () => message.error(t("adminLogoWrong", { max: PICTURE_MEGABYTES_MAX })),
    );
    return false;
  }
  return (
    <div className="row">
      {logo && <img className="brand-logo" src={logo} alt={label} />}
      <Upload accept="image/*" showUploadList={false} beforeUpload={take}>
        <Button>{t("upload")}</Button>
      </Upload>
      {logo && (
        <Button type="text" onClick={() => set({ logo: undefined })}>
          {t("remove")}
        </Button>
      )}
    </div>
  );
}

export function Accent({ label, entry, set }: Special): ReactElement {
  const { t } = useText();
  const own = entry["colour"] as string | undefined;
  const value = own ?? document.documentElement.style.getPropertyValue("--accent");
  return (
    <div className="row">
      <input type="color" aria-label={label} value={value} onChange={({ target }) => set({ colour: target.value })} />
      {own && (
        <Button type="text" onClick={() => set({ colour: undefined })}>
          {t("adminDefaultColour")}
        </Button>
      )}
    </div>
  );
}

const MODULES = ["orders", "knowledge", "campaigns", "sales", "quality", "learning", "shifts"];

export function Modules({ entry, set }: Special): ReactElement {
  const { language } = useText();
  const hidden = listIn(entry, "hidden_modules");
  const toggle = (module: string): void =>
    set({ hidden_modules: MODULES.filter((one) => hidden.includes(one) !== (one === module)) });
  return (
    <div className="admin-modules">
      {MODULES.map((module) => (
        <label key={module} className="row" htmlFor={`module-${module}`}>
          <Switch id={`module-${module}`} checked={!hidden.includes(module)} onChange={() => toggle(module)} />
          {wordOf(language, "hidden_modules", `=${module}`)}
        </label>
      ))}
    </div>
  );
}

/** Switched off, it leaves the nodes' files in force. */
export function RecordRetention({ label, entry, set, table }: Special): ReactElement {
  return (
    <div className="set-rows">
      <Switch
        aria-label={label}
        checked={!!entry["records"]}
        onChange={(isOn) => set({ records: isOn ? {} : undefined })}
      />
      {!!entry["records"] && table("records")}
    </div>
  );
}

/** A rule without a period keeps recordings for ever, so that has to be chosen. */
export function Period({ label, entry, set }: Special): ReactElement {
  const { t, language } = useText();
  return (
    <div className="set-line">
      <InputNumber
        aria-label={label}
        value={(entry["keep_days"] ?? null) as number | null}
        onChange={(days) => set({ keep_days: days ?? undefined, "+forever": undefined })}
      />
      {word(language, "unit:days")}
      <Checkbox
        checked={!!entry["+forever"]}
        onChange={({ target }) => set({ keep_days: undefined, "+forever": target.checked || undefined })}
      >
        {t("adminForEver")}
      </Checkbox>
    </div>
  );
}
