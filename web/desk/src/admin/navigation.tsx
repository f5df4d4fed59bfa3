// The menu of the Admin area. The open group lists its pages.

import "./area.css";
import "./texts";

import { Fragment, type ReactElement } from "react";

import { usePathParts } from "../address";
import { useBranding } from "../branding";
import { useText } from "../context";
import { Icon, type IconName } from "../frame/icons";
import { CONTENTS, pagesIn } from "./contents";
import { word } from "./words";

export default function Navigation({ back }: { back: string }): ReactElement {
  const { t, language } = useText();
  const [open = ""] = usePathParts();
  const hidden = useBranding().hidden_modules;
  function link(page: string, icon?: IconName): ReactElement {
    const title = page ? word(language, `section:${page}`) : t("start");
    return (
      <a
        key={page}
        href={`#/admin${page && `/${page}`}`}
        title={title}
        className={icon ? "" : "admin-sub"}
        aria-current={page === open ? "page" : undefined}
      >
        {icon && <Icon name={icon} />}
        <span>{title}</span>
      </a>
    );
  }
  return (
    <nav aria-label={t("adminArea")}>
      <a href={`#/${back}`} title={t("adminBack")}>
        <Icon name="back" />
        <span>{t("adminBack")}</span>
      </a>
      <div className="group">{t("adminArea")}</div>
      {link("", "admin")}
      {CONTENTS.map((group) => (
        <Fragment key={group.path}>
          {link(group.path, group.icon)}
          {(open === group.path || open in group.pages) && pagesIn(group, hidden).map((page) => link(page))}
        </Fragment>
      ))}
    </nav>
  );
}
