// The tabs of a page or a sheet. Arrow keys move between them, and Enter or Space opens one.

import type { KeyboardEvent, ReactNode } from "react";

interface Props<Value> {
  label: string;
  tabs: { value: Value; label: ReactNode }[];
  /** May be none of the tabs. */
  value: string | undefined;
  onChange: (value: Value) => void;
}

function moveFocus(event: KeyboardEvent<HTMLElement>): void {
  const tabs = [...event.currentTarget.querySelectorAll("button")];
  const index = tabs.indexOf(event.target as HTMLButtonElement);
  const next = { ArrowLeft: index - 1, ArrowRight: (index + 1) % tabs.length, Home: 0, End: -1 }[event.key];
  if (next === undefined || event.altKey || event.metaKey) return;
  event.preventDefault();
  tabs.at(next)?.focus();
}

export function TabBar<Value extends string>({ label, tabs, value, onChange }: Props<Value>): ReactNode {
  const selected = tabs.find((tab) => tab.value === value);
  return (
    <div className="tab-bar" role="tablist" aria-label={label} onKeyDown={moveFocus}>
      {tabs.map((tab) => (
        <button
          key={tab.value}
          type="button"
          role="tab"
          aria-selected={tab === selected}
          tabIndex={tab === (selected ?? tabs[0]) ? 0 : -1}
          onClick={() => onChange(tab.value)}
        >
          {tab.label}
        </button>
      ))}
    </div>
  );
}
