package io.stele.transport.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import java.util.Locale;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/** Reverse lookup of all names of an address; {@link InetAddress} gives only the first. May block on DNS. */
final class AddressNames {
    private static final System.Logger LOG = System.getLogger(AddressNames.class.getName());

    private AddressNames() {}

    /** Those in {@code /etc/hosts}, or else the PTR records. */
    static List<String> of(InetAddress address) {
        try {
            Path hosts = Path.of("/etc/hosts");
            List<String> names =
                    inHostsFile(Files.isReadable(hosts) ? Files.readAllLines(hosts, ISO_8859_1) : List.of(), address);
            return names.isEmpty() ? pointerRecords(address) : names;
        } catch (IOException | NamingException e) {
            LOG.log(System.Logger.Level.DEBUG, "no names found for " + address.getHostAddress(), e);
            return List.of();
        }
    }

    static List<String> inHostsFile(List<String> lines, InetAddress address) {
        List<String> names = new ArrayList<>();
        for (String line : lines) {
            List<String> fields = List.of(line.replaceFirst("#.*", "").trim().split("\\s+", -1));
            if (address.equals(NetUtil.createInetAddressFromIpAddressString(fields.get(0)))) {
                names.addAll(fields.subList(1, fields.size()));
            }
        }
        return names;
    }

    static String reverseName(InetAddress address) {
        byte[] bytes = address.getAddress();
        StringBuilder name = new StringBuilder();
        for (int i = bytes.length - 1; i >= 0; i--) {
            int value = bytes[i] & 0xFF;
            name.append(
                    bytes.length == 4 ? value + "." : String.format(Locale.ROOT, "%x.%x.", value & 0xF, value >> 4));
        }
        return name + (bytes.length == 4 ? "in-addr.arpa" : "ip6.arpa");
    }

    /** JNDI's DNS provider returns only text, so it deserializes nothing. */
    @SuppressWarnings({"BanJNDI", "JdkObsolete"})
    private static List<String> pointerRecords(InetAddress address) throws NamingException {
        Hashtable<String, String> environment = new Hashtable<>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.put("com.sun.jndi.dns.timeout.retries", "2");
        InitialDirContext context = new InitialDirContext(environment);
        try {
            Attribute found = context.getAttributes(reverseName(address), new String[] {"PTR"})
                    .get("PTR");
            return found == null
                    ? List.of()
                    : Collections.list(found.getAll()).stream()
                            .map(String::valueOf)
                            .toList();
        } finally {
            context.close();
        }
    }
}
