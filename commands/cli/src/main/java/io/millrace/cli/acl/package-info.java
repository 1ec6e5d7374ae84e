/// `millrace acl`: who may do what with which topic, group or transactional id.
///
/// The words of a command become Kafka's ACLs in [AclWords], and ACLs become such words again in
/// [AclText]. Each line that people read can be typed after `millrace acl`.
@NullMarked
package io.millrace.cli.acl;

import org.jspecify.annotations.NullMarked;
