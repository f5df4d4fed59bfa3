// What an import left out, guessed or could not read, for each file.

import type { Http } from "tandem-client";

import { useText } from "../context";

export type WarnedFile = { file: string; warnings: Http.DocumentWarning[] | null | undefined };

export function DocumentWarnings({ files }: { files: WarnedFile[] }) {
  const { t, language } = useText();
  return files
    .filter(({ warnings }) => warnings?.length)
    .map(({ file, warnings }) => (
      <div
        key={file}
        role="status"
        className="know-warning"
        data-testid="document-warnings"
        style={{ overflowWrap: "anywhere" }}
      >
        {t("knowCompareImport", { file })}
        <ul>
          {warnings?.map((warning) => (
            <li key={warning.kind}>{warning[language]}</li>
          ))}
        </ul>
      </div>
    ));
}
