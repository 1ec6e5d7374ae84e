/// What a hot partition's figures mean to a person: the reason in a sentence, and cures with their
/// computed effect. Knows no broker: whoever has figures can ask, a command or the console.
@NullMarked
package io.millrace.management.hot.advice;

import org.jspecify.annotations.NullMarked;
