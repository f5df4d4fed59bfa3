// The bar's icon buttons, and the panels that they open.

import { Button, type ButtonProps, Popover, Spin } from "antd";
import { type ReactNode, useEffect, useRef, useState } from "react";
import { Guarded } from "../frame/guarded";
import { Icon, type IconName } from "../frame/icons";
import { useShortcuts } from "./shortcuts";

interface IconButtonProps extends Omit<ButtonProps, "icon"> {
  icon: IconName;
  label: string;
  /** The letter that works with Alt. */
  shortcut?: string | undefined;
}

/** Only wide screens show the label. */
export function IconButton({ icon, label, shortcut, ...props }: IconButtonProps): ReactNode {
  return (
    <Button
      {...props}
      className="bar-button"
      title={shortcut ? `${label} (Alt+${shortcut})` : label}
      aria-keyshortcuts={shortcut && `Alt+${shortcut}`}
    >
      <Icon name={icon} size={18} />
      <span className="bar-label">{label}</span>
    </Button>
  );
}

interface PanelProps extends Pick<IconButtonProps, "icon" | "label" | "shortcut" | "disabled"> {
  children: (close: () => void) => ReactNode;
}

/** A button and its panel. The focus moves into the panel, and Escape brings it back. */
export function Panel({ children, ...button }: PanelProps): ReactNode {
  const [isOpen, setOpen] = useState(false);
  if (isOpen && button.disabled) setOpen(false);
  useShortcuts(button.shortcut && !button.disabled ? { [`Key${button.shortcut}`]: () => setOpen(!isOpen) } : {});
  return (
    <BarPopover label={button.label} isOpen={isOpen} setOpen={setOpen} content={children(() => setOpen(false))}>
      <IconButton {...button} aria-haspopup="dialog" aria-expanded={isOpen} />
    </BarPopover>
  );
}

interface BarPopoverProps {
  label: string;
  isOpen: boolean;
  setOpen: (isOpen: boolean) => void;
  content: ReactNode;
  children: ReactNode;
}

export function BarPopover({ label, isOpen, setOpen, content, children }: BarPopoverProps): ReactNode {
  return (
    <Popover
      trigger="click"
      placement="bottom"
      arrow={false}
      destroyOnHidden
      open={isOpen}
      onOpenChange={setOpen}
      getPopupContainer={inBar}
      content={
        <PanelBody label={label} close={() => setOpen(false)}>
          {content}
        </PanelBody>
      }
    >
      {children}
    </Popover>
  );
}

/** Inside the bar, a popup stays above dialogs and does not scroll with the page. */
export function inBar(trigger: HTMLElement): HTMLElement {
  return trigger.closest("header") ?? document.body;
}

function PanelBody({ label, close, children }: { label: string; close: () => void; children: ReactNode }): ReactNode {
  const panel = useRef<HTMLDivElement>(null);
  const [opener] = useState(document.activeElement);
  useEffect(() => {
    if (!panel.current?.contains(document.activeElement)) panel.current?.focus({ preventScroll: true });
  }, []);
  return (
    <div
      ref={panel}
      className="bar-panel stack"
      role="dialog"
      aria-label={label}
      tabIndex={-1}
      onKeyDown={(event) => {
        if (event.key !== "Escape" || event.nativeEvent.isComposing) return;
        event.stopPropagation();
        close();
        if (opener instanceof HTMLElement) opener.focus();
      }}
    >
      <Guarded fallback={<Spin />}>{children}</Guarded>
    </div>
  );
}
