/** Light or dark as the system has it, until somebody chooses. */
const THEME = 'millrace-theme';

export function applyTheme(): void {
  const chosen = localStorage.getItem(THEME);
  if (chosen) document.documentElement.dataset.theme = chosen;
}

export function switchTheme(): void {
  const dark = getComputedStyle(document.documentElement).getPropertyValue('--dark').trim() === '1';
  localStorage.setItem(THEME, dark ? 'light' : 'dark');
  applyTheme();
  dispatchEvent(new Event('themechange'));
}
