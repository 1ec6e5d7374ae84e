import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runnerImport } from 'vite';

const load = async (file) => (await runnerImport(new URL(`../src/${file}`, import.meta.url).pathname)).module;
const { draftOf, edit, requestOf } = await load('topic/draft.ts');
const { cell, fitsColumns } = await load('topic/columns.ts');

function edited(stored, typed) {
  const draft = draftOf({ key: {}, value: { base64: btoa(stored) }, headers: [{ name: 'a', value: { locked: 'masked' } }] });
  return requestOf({ ...draft, value: edit(draft.value, typed) });
}

test('an edit keeps line endings, the key and the headers', () => {
  assert.deepEqual(edited('a\r\nb\rc\n', 'a\nBB\nc\n'), { value: 'a\r\nBB\rc\n', headers: [{ keep: 0 }] });
});

test('an edit keeps the schema id in front of JSON', () => {
  assert.equal(atob(edited('\0\0\0\0\xff{"a":1}', '{"a":2}').value_base64), '\0\0\0\0\xff{"a":2}');
});

test('binary data is edited as hex', () => {
  assert.equal(atob(edited('\xffa', 'ff 62').value_base64), '\xffb');
  assert.equal(edited('\xffa', 'ff 6'), null);
});

test('a value without the fields of the columns is shown whole', () => {
  const columns = [{ name: 'a' }];
  assert.ok(fitsColumns({ value: { form: 'json', text: '{"a":1}' } }, columns));
  for (const [value, text] of [
    [{ form: 'text', text: 'oops' }, 'oops'],
    [{ form: 'json', text: '{"b":1}' }, '{"b":1}'],
    [{ form: 'null' }, 'null'],
    [{ form: 'text' }, '(empty)'],
    [{ form: 'hex', masked: true }, '(masked)'],
  ]) {
    assert.ok(!fitsColumns({ value }, columns));
    assert.equal(cell({ value }, ''), text);
  }
});
