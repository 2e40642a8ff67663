/** What a member persists about itself, in the superblock. See {@code MemberMetadata}. */
package io.stele.node.metadata;
