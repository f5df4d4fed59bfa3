// On the sign-in page: a link for each identity provider, and why the last single sign-on failed.

import { Alert, Button } from "antd";
import { type ReactElement, useEffect, useState } from "react";
import type { Http } from "tandem-client";

import type { Api } from "../api";
import { useText } from "../context";
import { errorText, errorTextsLoaded, sentence } from "../errors";
import { HOME } from "../home";

const RETRY_MS = 3_000;

/** Ask once for a page: the node tells a refusal only once. */
export function useSignInOptions(api: Api): Http.SignInOptions | undefined {
  const [options, setOptions] = useState<Http.SignInOptions>();
  const [failures, setFailures] = useState(0);
  useEffect(() => {
    const load = (): Promise<void> =>
      Promise.all([api.call("GET /sign-in/options", {}), errorTextsLoaded]).then(
        ([answer]) => setOptions(answer),
        () => setFailures(failures + 1),
      );
    const timer = setTimeout(load, failures && RETRY_MS);
    return () => clearTimeout(timer);
  }, [api, failures]);
  return options;
}

export function Providers({ options }: { options: Http.SignInOptions | undefined }): ReactElement {
  const { t, language } = useText();
  const then = encodeURIComponent(location.href.slice(HOME.length).replace(/^\/?/, "/"));
  return (
    <>
      {options?.refusal && (
        <Alert
          type="error"
          showIcon
          title={sentence(errorText(language, options.refusal))}
          style={{ overflowWrap: "anywhere" }}
        />
      )}
      {options?.providers.map(({ id, name }) => (
        <div key={id}>
          <Button block href={`${HOME}/sso/${id}?then=${then}`}>
            {t("ssoWith", { name })}
          </Button>
          <Button block type="text" size="small" href={`${HOME}/sso/${id}?other_account=true&then=${then}`}>
            {t("ssoOtherAccount")}
          </Button>
        </div>
      ))}
    </>
  );
}
