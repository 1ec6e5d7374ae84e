/// Millrace's own tables in the metadata log. [TableRegistry] lists them, and [MetadataTable] reads
/// them from an image and prepares their changes.
///
/// A table is the configuration of the topic resource `/link/TABLE`, and a row is its setting
/// `/link/KEY`. No topic can have such a name, so clients can neither read nor change a table, and
/// the log keeps Kafka's format. Spaces separate the parts of a key.
///
/// Upgrades and rollbacks rely on two rules. Controllers and images keep rows as text, including
/// those of unknown tables. A row is decoded only when it is read, so a value that a later release
/// has written differently affects only its readers.
///
/// Control-plane dialect.
///
/// Each owner declares the codecs of its table, because the core would otherwise depend on the
/// features' row types. To add a table, register it, declare its `MetadataTable` in its owner, and
/// add a row to `metadata-rows.jsonl`. `MetadataTablesTest` fails without that row, and whenever an
/// encoding changes. A value that may exceed the 32 KB of a row needs a `ChunkedTable`.
/// `LinkUpdate` carries puts to the controller, which applies all of them or none.
@NullMarked
package io.millrace.metadata.table;

import org.jspecify.annotations.NullMarked;
