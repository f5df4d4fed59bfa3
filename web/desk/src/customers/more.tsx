// The end of a paged list: why it is incomplete, or a button for the next page.

import { Button, Spin } from "antd";
import type { ReactElement } from "react";

import { useText } from "../context";
import { Wrong } from "../orders/parts";
import type { Paged } from "../paging";

export function More({ of: { items, error, isFetching, more } }: { of: Paged<unknown> }): ReactElement {
  const { t } = useText();
  return (
    <>
      {!items && isFetching && <Spin />}
      <Wrong error={error} />
      {more && (
        <Button style={{ marginTop: 16 }} loading={isFetching} onClick={more}>
          {t("showMoreRows")}
        </Button>
      )}
    </>
  );
}
