/// ACL matching, and plans that change ACLs and SCRAM users.
@NullMarked
package io.millrace.admin.acl;

import org.jspecify.annotations.NullMarked;
