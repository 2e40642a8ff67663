package io.stele.admin.host;

import io.stele.admin.files.FileLocks;
import io.stele.admin.files.KeptFiles;
import io.stele.admin.files.Owner;
import io.stele.node.recovery.rules.TimelineReportDescriptor;
import io.stele.protocol.DurableFiles;
import io.stele.settings.InitialMember;
import io.stele.transport.tls.CertificateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The directory of {@code --host-dir}. It is apart from the data, so a host that loses its data disk still knows its
 * cluster. The service's user owns it, because the member renews the certificates.
 *
 * <pre>
 *  ca.crt, ca.key           the cluster's CA; the same on every member
 *  keyless                  in place of ca.key and root's files: another member issues this member's certificate
 *  ca-next.key              the key of the next CA, while 'stele replace-ca' is under way
 *  ca-previous.key          the key of the CA that it replaces, for going back
 *  member.crt, member.key   this member's
 *  member-next.key          a keyless host's new key, while it installs the certificate for it
 *  names                    further names in this member's certificate alone, one per line
 *  admin.crt, admin.key     the user root's, on this host
 *  context                  stelectl's settings for that user
 *  clients                  the hash of the CA, the expiry and the user of each client certificate from this host
 *  tokens/                  a record of each join token that this host has issued
 *  host-id                  a random secret, by which a repeated join shows that it comes from the same host
 *  setup                    what set this host up: "init", "adoption", or the hash of the join token
 *  role                     the {@link JoinRole} with which this host has joined, until it begins a cluster
 *  members                  the last known members, as for --initial-cluster; written last, so it completes the set-up
 *  unlisted                 running members that the last known ones lack, for a start after the data is moved away
 *  history                  the member's timeline, which a restore supersedes even if the data disk is gone
 *  recover-request          the names of the lost members, while 'stele recover' waits for the member's next start
 *  served-with              the hash of the last settings with which the member was ready
 *  started-with             the hash of the settings with which the member has started
 *  status                   the running member's {@link MemberStatus}
 * </pre>
 */
public record HostDirectory(Path path) {
    public static final String SET_UP_BY_INIT = "init";
    public static final String SET_UP_BY_ADOPTION = "adoption";

    private static final int CLIENTS_LENGTH_MAX = 30_000;
    private static final List<String> CREDENTIALS = List.of(
            "ca.crt",
            "ca.key",
            "keyless",
            "member-next.key",
            "ca-next.key",
            "ca-previous.key",
            "member.key",
            "member.crt",
            "admin.key",
            "admin.crt");

    public Path caCertificate() {
        return path.resolve("ca.crt");
    }

    public Path caKey() {
        return path.resolve("ca.key");
    }

    public Path nextCaKey() {
        return path.resolve("ca-next.key");
    }

    public Path previousCaKey() {
        return path.resolve("ca-previous.key");
    }

    Path keyless() {
        return path.resolve("keyless");
    }

    public Path nextMemberKey() {
        return path.resolve("member-next.key");
    }

    public Path role() {
        return path.resolve("role");
    }

    public KeptFiles keepCredentials() throws IOException {
        return new KeptFiles(path, CREDENTIALS);
    }

    /** Also what an adoption writes. */
    public KeptFiles keepSetUp() throws IOException {
        return new KeptFiles(
                path,
                Stream.concat(CREDENTIALS.stream(), Stream.of("names", "context", "setup", "members"))
                        .toList());
    }

    /** The place of one of the host's certificates or keys in a copy of this directory. Other files, and null, stay. */
    public Path inCopy(Path file, Path copy) {
        return file != null
                        && path.equals(file.getParent())
                        && CREDENTIALS.contains(file.getFileName().toString())
                ? copy.resolve(file.getFileName())
                : file;
    }

    /** A keyless host has only its certificate, and an adopted host has none unless it was given the key. */
    public boolean hasCa() {
        return Files.exists(caCertificate()) && !Files.exists(keyless());
    }

    public Path names() {
        return path.resolve("names");
    }

    Path servedWith() {
        return path.resolve("served-with");
    }

    public Path startedWith() {
        return path.resolve("started-with");
    }

    public Path status() {
        return path.resolve("status");
    }

    public CertificateFiles member() {
        return new CertificateFiles(path.resolve("member.crt"), path.resolve("member.key"));
    }

    public CertificateFiles admin() {
        return new CertificateFiles(path.resolve("admin.crt"), path.resolve("admin.key"));
    }

    public Path context() {
        return path.resolve("context");
    }

    Path tokens() {
        return path.resolve("tokens");
    }

    public Path timelineRecord() {
        return path.resolve("history");
    }

    Path recoverRequest() {
        return path.resolve("recover-request");
    }

    public Owner owner() throws IOException {
        return Owner.of(path);
    }

    /** Creates the directory if necessary, and keeps other commands out until the result is closed. */
    public Closeable lock(Owner owner) throws IOException {
        Owner.CALLER.createDirectories(path.toAbsolutePath().getParent(), Owner.PUBLIC_DIRECTORY);
        owner.createDirectories(path, Owner.PUBLIC_DIRECTORY);
        if (!isSetUp()) {
            owner.take(path);
        }
        FileChannel lock = FileLocks.open(path.resolve(".lock"));
        if (lock.tryLock() == null) {
            lock.close();
            throw new IOException("another stele command is changing " + path + "; wait until it has ended");
        }
        return lock;
    }

    /** Whether a command in another process is changing the host. */
    boolean isLocked() throws IOException {
        return FileLocks.isHeld(path.resolve(".lock"));
    }

    public boolean isSetUp() {
        return Files.exists(path.resolve("members"));
    }

    /** Empty if no set-up has begun. */
    public String setUpBy() throws IOException {
        return read("setup");
    }

    /** From now until {@link #saveMembers}, the member does not start. */
    public void beginSetUp(String by) throws IOException {
        Owner.delete(path.resolve("members"));
        Owner.delete(recoverRequest());
        Owner.delete(timelineRecord());
        saveUnlisted(List.of());
        new TokenStore(this).revokeAll();
        owner().write(path.resolve("setup"), by + "\n", Owner.PRIVATE);
    }

    /** Ends the set-up. Returns the subdirectory that keeps its files, or null if there were none. */
    public Path setAside() throws IOException {
        List<String> records =
                List.of("context", "tokens", "clients", "host-id", "role", "unlisted", "history", "recover-request");
        List<Path> files = Stream.of(List.of("members", "setup"), CREDENTIALS, records)
                .flatMap(List::stream)
                .map(path::resolve)
                .filter(Files::exists)
                .toList();
        if (files.isEmpty()) {
            return null;
        }
        Path aside = createAside();
        for (Path file : files) {
            DurableFiles.syncParent(Files.move(file, aside.resolve(file.getFileName())));
            DurableFiles.syncParent(file);
        }
        return aside;
    }

    /**
     * Moves an existing CA that has another key to a subdirectory, because this host may have its last copy.
     * Returns that subdirectory, or null.
     */
    public Path keepCaUnless(String key) throws IOException {
        if (!Files.exists(caKey())
                || Files.readString(caKey(), StandardCharsets.ISO_8859_1).equals(key)) {
            return null;
        }
        Path aside = createAside();
        for (Path file : List.of(caCertificate(), nextCaKey(), previousCaKey(), caKey())) {
            if (Files.exists(file)) {
                DurableFiles.syncParent(Files.move(file, aside.resolve(file.getFileName())));
            }
        }
        return aside;
    }

    private Path createAside() throws IOException {
        int number = 1;
        while (Files.exists(path.resolve("before-reset-" + number))) {
            number++;
        }
        Path aside = path.resolve("before-reset-" + number);
        owner().createDirectories(aside, Owner.PRIVATE_DIRECTORY);
        return aside;
    }

    /** Keeps the newest lines that fit into a message of the join port. */
    public void addClient(String line) throws IOException {
        String text = (read("clients") + "\n" + line).strip() + "\n";
        int start = text.length() > CLIENTS_LENGTH_MAX ? text.indexOf('\n', text.length() - CLIENTS_LENGTH_MAX) + 1 : 0;
        owner().write(path.resolve("clients"), text.substring(start), Owner.PRIVATE);
    }

    /** 0 until the member has served. */
    long memberId() throws IOException {
        String text = read("history");
        return text.isEmpty()
                ? 0
                : TimelineReportDescriptor.decode(Base64.getDecoder().decode(text))
                        .member()
                        .memberId();
    }

    /** Empty if there is none yet. */
    public String hostId() throws IOException {
        return read("host-id");
    }

    /** A new token gets a new ID, so that hosts which were cloned from one image differ. */
    public String hostIdFor(JoinToken token) throws IOException {
        if (!hostId().startsWith(token.id())) {
            owner().write(path.resolve("host-id"), token.id() + " " + UUID.randomUUID() + "\n", Owner.PRIVATE);
        }
        return hostId();
    }

    public List<InitialMember> members() throws IOException {
        return InitialMember.parseList(path.resolve("members").toString(), read("members"));
    }

    public void saveMembers(List<InitialMember> members) throws IOException {
        owner().update(path.resolve("members"), MemberLists.format(members) + "\n", Owner.PUBLIC);
    }

    List<InitialMember> unlisted() throws IOException {
        String text = read("unlisted");
        return text.isEmpty()
                ? List.of()
                : InitialMember.parseList(path.resolve("unlisted").toString(), text);
    }

    public void saveUnlisted(List<InitialMember> members) throws IOException {
        if (members.isEmpty()) {
            Owner.delete(path.resolve("unlisted"));
        } else {
            owner().update(path.resolve("unlisted"), MemberLists.format(members) + "\n", Owner.PUBLIC);
        }
    }

    public void saveTimelineRecord(String text) throws IOException {
        owner().update(timelineRecord(), text + "\n", Owner.PUBLIC);
    }

    public String read(String name) throws IOException {
        Path file = path.resolve(name);
        return Files.exists(file) ? Files.readString(file).strip() : "";
    }
}
