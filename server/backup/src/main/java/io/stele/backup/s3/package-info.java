/** A backup in S3-compatible object storage. Only a member or command with such a destination loads these classes. */
package io.stele.backup.s3;
