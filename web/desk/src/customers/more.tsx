// The end of a paged list: why it is incomplete, or a button for the next page.

import { Button, Spin } from "antd";
import type { ReactElement } from "react";

import { useText } from "../context";
import { Wrong } from "../orders/parts";
import type { Paged } from "../read";

export function More({ of }: { of: Paged<unknown> }): ReactElement {
  const { t } = useText();
  const { items, error, isFetching, isOlderMissing, more } = of;
  return (
    <>
      {!items && isFetching && <Spin />}
      <Wrong error={error} />
      <Wrong error={isOlderMissing && t("olderMissing")} />
      {more && (
        <Button style={{ marginTop: 16 }} loading={isFetching} onClick={more}>
          {t("showMore")}
        </Button>
      )}
    </>
  );
}
