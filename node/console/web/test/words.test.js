// What the pages make of texts and numbers of others: `npm test`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runnerImport } from 'vite';

globalThis.localStorage = { getItem: () => null };
const load = async (file) => (await runnerImport(new URL(`../src/${file}`, import.meta.url).pathname)).module;
const { fieldsOf } = await load('words/fields.ts');
const { plain, plainLines } = await load('words/plain.ts');
const { bytes, digits, many, percent } = await load('words/numbers.ts');
const { clock, duration, moment } = await load('words/time.ts');
const { ownLink, toTopic } = await load('route.ts');

const fields = (text) => Object.fromEntries(fieldsOf(text) ?? []);

test('numbers of a JSON object keep their digits', () => {
  assert.deepEqual(fields('{"id": 9007199254740993, "rate": 1.10, "x": -0}'), { id: '9007199254740993', rate: '1.10', x: '-0' });
});

test('fields hold what stands in quotes, braces and brackets', () => {
  assert.deepEqual(fields('{"a,}":"x\\"}, y","b":{"c":[1,"]}"]},"d":[{}],"e":null}'), {
    'a,}': 'x"}, y',
    b: '{"c":[1,"]}"]}',
    d: '[{}]',
    e: 'null',
  });
});

test('the beginning of an object gives the fields that are whole', () => {
  assert.deepEqual(fields('{"a":1,"b":"cut off he'), { a: '1' });
  assert.deepEqual(fields('{"a":1,"b'), { a: '1' });
  assert.deepEqual(fields('{}'), {});
  assert.equal(fieldsOf('[1]'), null);
  assert.equal(fieldsOf(''), null);
});

test('characters that draw nothing are seen', () => {
  assert.equal(plain('a\u001b[31m\u202eb\nc'), 'a‹001B›[31m‹202E›b↵c');
  assert.equal(plainLines('a\n\tb\u0000'), 'a\n\tb‹0000›');
  assert.equal(plain('<b>Zürich 東京</b>'), '<b>Zürich 東京</b>');
});

test('offsets are never rounded', () => {
  assert.equal(digits('9223372036854775807'), '9,223,372,036,854,775,807');
  assert.equal(digits(999), '999');
  assert.equal(many('1', 'record'), '1 record');
});

test('sizes and shares have a fitting precision', () => {
  assert.deepEqual(bytes(0), ['0', 'B']);
  assert.deepEqual(bytes(999), ['999', 'B']);
  assert.deepEqual(bytes(1_000), ['1.0', 'KB']);
  assert.deepEqual(bytes(999_600), ['1.0', 'MB']);
  assert.deepEqual(bytes(41e9), ['41', 'GB']);
  assert.equal(percent(0.055), '5.5 %');
  assert.equal(percent(0.277), '28 %');
});

test('times that no calendar has do not break a page', () => {
  assert.equal(clock(9223372036854775807), '–');
  assert.equal(clock(-1), '–');
  assert.equal(moment(Number.NaN), 'no date –');
  assert.equal(duration(356_000), '6 min');
});

test('only paths of the console are followed', () => {
  assert.equal(ownLink('/topics/flights/keys'), '/topics/flights/keys');
  for (const link of ['//evil.test', '/\\evil.test', 'https://evil.test', 'javascript:alert(1)', undefined])
    assert.equal(ownLink(link), undefined);
  assert.equal(toTopic('a b', 'messages', { q: 'key:x&y' }), '/topics/a%20b/messages?q=key%3Ax%26y');
});
