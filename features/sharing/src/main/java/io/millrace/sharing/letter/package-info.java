/// Builds dead letters (KIP-1191) and writes them to their topic.
@NullMarked
package io.millrace.sharing.letter;

import org.jspecify.annotations.NullMarked;
