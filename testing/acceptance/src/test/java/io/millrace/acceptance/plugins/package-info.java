/// Third-party and custom broker plug-ins, loaded through the launcher.
@NullMarked
package io.millrace.acceptance.plugins;

import org.jspecify.annotations.NullMarked;
