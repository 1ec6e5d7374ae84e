/// A cluster under load whose nodes change their software one at a time.
@NullMarked
package io.millrace.acceptance.rolling;

import org.jspecify.annotations.NullMarked;
