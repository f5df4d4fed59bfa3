// The pages under `#/customers`: the list, one customer, and the way from a phone number to its customer.

import "./customers.css";

import type { ReactElement } from "react";

import { useFilters, usePathParts } from "../address";
import { CallerPage } from "./caller";
import { ErasurePage } from "./erase";
import { CustomerList } from "./list";
import { Profile } from "./profile";

export default function CustomersPage(): ReactElement {
  const [id, number] = usePathParts();
  const [{ erasure }] = useFilters();
  if (!id) return <CustomerList />;
  if (id === "number" && number) return <CallerPage key={number} number={number} />;
  return erasure ? <ErasurePage number={erasure} /> : <Profile key={id} id={id} />;
}
