/// Segments and manifests as objects. Deterministic: the simulator runs it on a virtual store.
///
/// [ObjectNames] specifies the keys, [Blocks] the bytes of every object, and [ManifestFormat] the
/// content of a manifest. No object is ever written again with other content.
@NullMarked
package io.millrace.tiering.store.objects;

import org.jspecify.annotations.NullMarked;
