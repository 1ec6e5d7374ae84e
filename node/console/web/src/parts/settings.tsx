/** The settings of a topic or broker, the source of each value, and the dialog that changes one. */
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { ChangeDialog } from './plan';
import { Row } from './rows';
import { Answer, COMPLETE, Listing } from './states';
import { go, usePlace, withQuery } from '../route';
import type { Setting } from '../server/answers';
import { usePolled } from '../server/query';
import { plain } from '../words/plain';

interface Target {
  /** The source of values that are set on this resource. */
  own: 'topic' | 'broker' | 'cluster';
  /** The fields of a plan request that name this resource. */
  request: Record<string, string>;
}

/** @param children buttons beside the filter */
export function SettingsTable({ call, own, request, children }: Target & { call: string; children?: ComponentChildren }) {
  const { query } = usePlace();
  const answer = usePolled<{ rows: Setting[] }>(call, { everyMs: 10_000 });
  const filter = query.get('q') ?? '';
  const open = query.get('do') === 'set' && answer.data?.rows.find((row) => row.key === query.get('key'));
  const rank = (row: Setting) => (row.source === own ? 0 : row.readOnly ? 2 : 1);
  return (
    <>
      <div class="line">
        <input
          type="search"
          class="filter"
          value={filter}
          placeholder="Filter settings"
          aria-label="Filter settings"
          spellcheck={false}
          onInput={(event) => go(withQuery({ q: event.currentTarget.value }), true)}
        />
        {children}
      </div>
      <Answer of={answer}>
        {({ rows }) => {
          const matching = rows
            .filter((row) => row.key.includes(filter.trim().toLowerCase()))
            .sort((a, b) => rank(a) - rank(b) || (a.key < b.key ? -1 : 1));
          const reason = `${matching.length} of ${rows.length} settings match.`;
          return (
            <Listing coverage={filter ? { state: 'filtered', reason } : COMPLETE} count={matching.length} none="No settings.">
              <div class="scroll">
                <table class="settings">
                  <thead>
                    <tr>
                      <th>Setting</th>
                      <th>Value</th>
                      <th>Source</th>
                      <th class="wide-only">Inherited</th>
                    </tr>
                  </thead>
                  <tbody>
                    {matching.map((row) => (
                      <SettingRow key={row.key} row={row} own={own} />
                    ))}
                  </tbody>
                </table>
              </div>
            </Listing>
          );
        }}
      </Answer>
      {open && <SetDialog key={open.key} own={own} request={request} setting={open} />}
    </>
  );
}

const firstSentence = (doc: string) => /^.*?\.(?=\s|$)/s.exec(doc)?.[0] ?? doc;

function SettingRow({ row, own }: { row: Setting; own: string }) {
  return (
    <Row>
      <td>
        {row.readOnly ? plain(row.key) : <a href={withQuery({ do: 'set', key: row.key })}>{plain(row.key)}</a>}
        {row.readOnly && <span class="soft"> read-only</span>}
        {row.doc && <small class="wide-only">{plain(firstSentence(row.doc))}</small>}
      </td>
      <td class="mono">{row.sensitive ? '(hidden)' : <SettingValue raw={row.value} display={row.display} />}</td>
      <td class={row.source === own ? 'nowrap' : 'nowrap soft'}>{row.source === own ? `this ${own}` : plain(row.source)}</td>
      <td class="mono soft wide-only">
        <SettingValue raw={row.default} display={row.defaultDisplay} />
      </td>
    </Row>
  );
}

function SettingValue({ raw, display }: { raw?: string | null; display?: string }) {
  return (
    <>
      {plain(display ?? raw ?? '–')}
      {display && display !== raw && <small>{plain(raw ?? '')}</small>}
    </>
  );
}

function SetDialog({ own, request, setting }: Target & { setting: Setting }) {
  const [value, setValue] = useState(setting.value ?? '');
  const [back, setBack] = useState(false);
  const changed = back || value !== (setting.value ?? '');
  return (
    <ChangeDialog
      title={setting.key}
      verb="Set"
      ask={changed ? { ...request, key: setting.key, value: back ? null : value } : 'Change the value first.'}
    >
      {setting.doc && <p class="soft">{plain(setting.doc)}</p>}
      <div class="fields">
        <label class="full">
          Value{setting.display && `, now ${setting.display}. Units are accepted`}
          <input
            value={value}
            disabled={back}
            onInput={(e) => setValue(e.currentTarget.value)}
            spellcheck={false}
            autocomplete="off"
            autofocus
          />
        </label>
        {setting.source === own && (
          <label class="check">
            <input type="checkbox" checked={back} onChange={(e) => setBack(e.currentTarget.checked)} /> Use the inherited value
          </label>
        )}
      </div>
    </ChangeDialog>
  );
}
