// Renames or removes a list.

import { Button, Dropdown, Input, Modal } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";
import { useText } from "../../context";
import { Wrong } from "../../orders/parts";
import { useWrite } from "../../write";
import { Labelled } from "../parts";
import { ChangeDialog } from "./change-dialog";

export function ListActions({ campaign, list }: { campaign: number; list: Http.CampaignListProgress }): ReactElement {
  const { t } = useText();
  const { run, isBusy, error } = useWrite({ isInline: true });
  const [name, setName] = useState<string>();
  const [isRemoving, setRemoving] = useState(false);
  const path = { campaign, list: list.number };
  const rename = (): Promise<boolean> =>
    run(async (call) => {
      await call("PUT /campaigns/{campaign}/lists/{list}/name", { path, json: { name: name ?? "" } });
      setName(undefined);
    });
  const items = [
    { key: "rename", label: t("leadsRename"), onClick: () => setName(list.name) },
    { key: "remove", label: t("remove"), onClick: () => setRemoving(true) },
  ];
  return (
    <>
      <Dropdown autoFocus trigger={["click"]} menu={{ items }}>
        <Button size="small" aria-haspopup="menu" aria-label={t("leadsListActions", { name: list.name })}>
          {t("next")}
        </Button>
      </Dropdown>
      {name !== undefined && (
        <Modal
          open
          title={t("leadsRename")}
          okText={t("keep")}
          confirmLoading={isBusy}
          onOk={rename}
          onCancel={() => setName(undefined)}
        >
          <Labelled label={t("listName")}>
            <Input
              autoFocus
              maxLength={100}
              value={name}
              onChange={({ target }) => setName(target.value)}
              onPressEnter={rename}
            />
          </Labelled>
          <Wrong error={error} />
        </Modal>
      )}
      {isRemoving && (
        <ChangeDialog action="remove" {...path} close={() => setRemoving(false)}>
          <b>{list.name}</b>
          <div>{t("leadsRemoveListHelp")}</div>
        </ChangeDialog>
      )}
    </>
  );
}
