/// The launcher, and the image, compose files, Debian package and Helm chart under podman. The
/// container tests need root, but no image registry.
@NullMarked
package io.millrace.acceptance.deploy;

import org.jspecify.annotations.NullMarked;
