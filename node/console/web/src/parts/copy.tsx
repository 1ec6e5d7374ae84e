import { useState } from 'preact/hooks';
import { plainLines } from '../words/plain';

export function Copy({ text, what = 'Copy' }: { text: string; what?: string }) {
  const [copied, setCopied] = useState(false);
  const copy = async () => {
    await navigator.clipboard.writeText(text);
    setCopied(true);
    setTimeout(() => setCopied(false), 1500);
  };
  // A page without TLS on another machine may not copy.
  if (!navigator.clipboard) return null;
  return (
    <button type="button" class="text" onClick={copy}>
      {copied ? 'Copied' : what}
    </button>
  );
}

/** The same as a command, to keep or to run elsewhere. */
export const Command = ({ text }: { text: string }) => (
  <div class="command">
    <code>{plainLines(text)}</code>
    <Copy text={text} />
  </div>
);
