/**
 * Text of users, made safe to look at. It is set as text nodes, so markup is never read; what remains
 * are characters that draw nothing, or turn the words after them around.
 */
const HIDDEN = /[\u0000-\u001f\u007f-\u009f\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff]/g;

/** One line: each such character becomes a sign that is seen. */
export const plain = (text: string): string => text.replace(HIDDEN, seen);

/** Several lines, as they are. */
export const plainLines = (text: string): string => text.replace(HIDDEN, (c) => (c === '\n' || c === '\t' ? c : seen(c)));

function seen(character: string): string {
  if (character === '\n') return '↵';
  return `‹${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}›`;
}
