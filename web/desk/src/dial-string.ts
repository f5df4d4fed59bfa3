// How a customer's number is sent to the node, which must not take its first digits for a trunk's prefix.

/** Shorter numbers are extensions, codes or emergency numbers. */
const CUSTOMER_NUMBER = /^\+?(?:[\s()./-]*\d){5,}[\s()./-]*$/;

/** A name or an address stays as it is. */
export function asCustomer(number: string): string {
  return CUSTOMER_NUMBER.test(number) ? `tel:${number}` : number;
}
