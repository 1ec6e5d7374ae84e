/** Labelled form fields for dialogs. */

interface Field {
  label: string;
  value: string;
  set: (value: string) => void;
}

export function TextField({ label, value, set, hint, secret }: Field & { hint?: string; secret?: boolean }) {
  const common = { value, placeholder: hint, spellcheck: false };
  return (
    <label>
      {label}
      {secret ? (
        <input {...common} type="password" autocomplete="new-password" onInput={(e) => set(e.currentTarget.value)} />
      ) : (
        <input {...common} autocomplete="off" onInput={(e) => set(e.currentTarget.value)} />
      )}
    </label>
  );
}

export function SelectField({ label, value, set, options }: Field & { options: readonly string[] }) {
  return (
    <label>
      {label}
      <select aria-label={label} value={value} onChange={(e) => set(e.currentTarget.value)}>
        {options.map((option) => (
          <option key={option}>{option}</option>
        ))}
      </select>
    </label>
  );
}
