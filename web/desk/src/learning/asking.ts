// The addresses of the pages of learning.

export const place = (...parts: (string | number)[]) => ["#/learning", ...parts.map(encodeURIComponent)].join("/");
export const show = (...parts: (string | number)[]) => void (location.hash = place(...parts));
