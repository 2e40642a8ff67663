/** Opens the store that the flags describe, prunes it, and copies snapshots out of it. */
package io.stele.backup.destination;
