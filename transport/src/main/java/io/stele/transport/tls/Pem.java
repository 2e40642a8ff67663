package io.stele.transport.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.protocol.DurableFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates, keys and revocation lists as openssl, cfssl and kubeadm write them. Text between blocks, blocks
 * of other types, any line ending, indentation and a byte order mark are ignored. Every failure is a
 * {@link TlsException} that names the file.
 */
public final class Pem {
    static final int FILE_BYTES_MAX = 8 * 1024 * 1024;

    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
    private static final Pattern WHITESPACE = Pattern.compile("[\\s\\h]");

    private record Block(Path file, int line, String type, String body) {
        byte[] der() {
            try {
                return Base64.getDecoder().decode(WHITESPACE.matcher(body).replaceAll(""));
            } catch (IllegalArgumentException e) {
                throw invalid(e);
            }
        }

        TlsException invalid(Exception cause) {
            return new TlsException(
                    file + ", line " + line + ": invalid " + type + " block: " + cause.getMessage(), cause);
        }
    }

    private Pem() {}

    /** All certificates of a file, in order; at least one. */
    public static List<X509Certificate> certificates(Path file) {
        return select(file, blocks(file, read(file)), "certificate", "CERTIFICATE"::equals).stream()
                .map(Pem::certificate)
                .toList();
    }

    /** Skips what cannot be read: the system's CA directories hold keys and other files, too. */
    static List<X509Certificate> readableCertificates(Path file) {
        List<X509Certificate> found = new ArrayList<>();
        skipIfUnreadable(() -> blocks(file, read(file)).stream()
                .filter(block -> block.type().equals("CERTIFICATE"))
                .forEach(block -> skipIfUnreadable(() -> found.add(certificate(block)))));
        return found;
    }

    private static void skipIfUnreadable(Runnable reading) {
        try {
            reading.run();
        } catch (TlsException e) {
            System.getLogger(Pem.class.getName()).log(System.Logger.Level.DEBUG, "skipping a system CA", e);
        }
    }

    /** The first private key of a file: RSA, ECDSA or Ed25519, in PKCS#1, SEC1 or PKCS#8. */
    public static PrivateKey privateKey(Path file) {
        Block block = select(file, blocks(file, read(file)), "private key", type -> type.endsWith("PRIVATE KEY"))
                .get(0);
        if (block.type().startsWith("ENCRYPTED") || block.body().contains("Proc-Type:")) {
            throw new TlsException(file + " holds an encrypted private key; decrypt it with 'openssl pkey'");
        }
        try {
            return KeyFormats.privateKey(block.der());
        } catch (GeneralSecurityException e) {
            throw block.invalid(e);
        }
    }

    /** The first public key of a file: a key in X.509 or PKCS#1 format, or that of a certificate. */
    public static PublicKey publicKey(Path file) {
        Predicate<String> hasKey = type -> type.endsWith("PUBLIC KEY") || type.equals("CERTIFICATE");
        Block block =
                select(file, blocks(file, read(file)), "public key", hasKey).get(0);
        try {
            return block.type().equals("CERTIFICATE")
                    ? certificate(block).getPublicKey()
                    : KeyFormats.publicKey(block.der());
        } catch (GeneralSecurityException e) {
            throw block.invalid(e);
        }
    }

    /** The revocation lists of a PEM file, or the one of a DER file. */
    static List<X509CRL> revocationLists(Path file) {
        byte[] content = read(file);
        List<Block> blocks = blocks(file, content);
        List<byte[]> encoded = blocks.isEmpty()
                ? List.of(content)
                : select(file, blocks, "revocation list", "X509 CRL"::equals).stream()
                        .map(Block::der)
                        .toList();
        List<X509CRL> lists = new ArrayList<>();
        try {
            for (byte[] der : encoded) {
                Der.checkLengths(der);
                lists.add((X509CRL) CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(der)));
            }
        } catch (GeneralSecurityException e) {
            throw new TlsException(file + " is not a revocation list in PEM or DER format: " + e.getMessage(), e);
        }
        return lists;
    }

    /** One block. */
    public static String text(String type, byte[] der) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + type + "-----\n" + body + "\n-----END " + type + "-----\n";
    }

    /** Replaces a file, atomically and durably, by one block that only the owner can read. */
    static void write(Path file, String type, byte[] der) throws IOException {
        DurableFiles.replace(file, text(type, der).getBytes(UTF_8));
    }

    static byte[] read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(FILE_BYTES_MAX + 1);
            if (content.length > FILE_BYTES_MAX) {
                throw new TlsException(file + " is larger than the limit of " + FILE_BYTES_MAX + " bytes");
            }
            return content;
        } catch (NoSuchFileException e) {
            throw new TlsException("cannot read " + file + ": no such file", e);
        } catch (AccessDeniedException e) {
            throw new TlsException("cannot read " + file + ": permission denied", e);
        } catch (IOException e) {
            throw new TlsException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    private static X509Certificate certificate(Block block) {
        try {
            return SubjectlessCertificate.parse(block.der(), CertificateFactory.getInstance("X.509"));
        } catch (CertificateException e) {
            throw block.invalid(e);
        }
    }

    private static List<Block> select(Path file, List<Block> blocks, String wanted, Predicate<String> isWanted) {
        List<Block> selected =
                blocks.stream().filter(block -> isWanted.test(block.type())).toList();
        if (selected.isEmpty()) {
            String found = blocks.isEmpty()
                    ? "it is empty or not in PEM format, which is ASCII or UTF-8 text"
                    : "found " + blocks.get(0).type() + " instead";
            throw new TlsException(file + " holds no " + wanted + ": " + found);
        }
        return selected;
    }

    private static List<Block> blocks(Path file, byte[] content) {
        String text = new String(content, UTF_8);
        List<Block> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int line = 1;
        int counted = 0;
        int end = 0;
        while (begin.find(end)) {
            for (; counted < begin.start(); counted++) {
                line += text.charAt(counted) == '\n' ? 1 : 0;
            }
            String type = begin.group(1);
            end = text.indexOf("-----END " + type + "-----", begin.end());
            if (end < 0) {
                throw new TlsException(file + ", line " + line + ": the " + type + " block is truncated: no END line");
            }
            if (!isCommentedOut(text, begin.start())) {
                blocks.add(new Block(file, line, type, text.substring(begin.end(), end)));
            }
        }
        return blocks;
    }

    /** A CA that was commented out of a bundle must not be trusted. */
    private static boolean isCommentedOut(String text, int begin) {
        int before = begin - 1;
        while (before >= 0 && " \t\uFEFF".indexOf(text.charAt(before)) >= 0) {
            before--;
        }
        return before >= 0 && "\r\n-".indexOf(text.charAt(before)) < 0;
    }
}
