package io.stele.node.queue;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/** The usage of this member by user, address and key prefix, in bounded memory. Only a new account allocates. */
public final class Accounts {
    /** The limit for each kind, not counting accounts in use. Beyond it the less active half is evicted. */
    static final int ACCOUNTS_MAX = 4096;

    /** The number of top rows reported for each of the three measures. */
    private static final int ROWS_MAX = 20;

    private static final List<Comparator<Usage.Row>> ORDERS = List.of(
            Comparator.comparingLong(Usage.Row::nodeNs),
            Comparator.comparingLong(Usage.Row::bytes),
            Comparator.comparingLong(Usage.Row::requests));

    private final Map<String, Account> users = new HashMap<>();
    /** By a hash of the host, which can be computed without cutting it out of an address. */
    private final Long2ObjectHashMap<Account> addresses = new Long2ObjectHashMap<>();

    private final Long2ObjectHashMap<Account> members = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<Account> forwardedAddresses = new Long2ObjectHashMap<>();
    private final PrefixTable prefixes = new PrefixTable();
    private final long startedNs;
    private long period;
    private int usersMax = ACCOUNTS_MAX;
    private int addressesMax = ACCOUNTS_MAX;
    private int forwardedAddressesMax = ACCOUNTS_MAX;
    private String lastAddress;
    private Account lastAccount;

    public Accounts(long nowNs) {
        startedNs = nowNs;
    }

    public void onCycle(long nowNs) {
        period = (nowNs - startedNs) / Usage.PERIOD_NS;
    }

    public Account ofUser(String name) {
        Account account = users.get(name);
        if (account == null) {
            usersMax = evictIdle(users.values(), usersMax);
            account = new Account(Account.Kind.USER, name);
            users.put(name, account);
        }
        return account;
    }

    /** {@code address}: a host, with or without a port. */
    @SuppressWarnings({"ReferenceEquality", "StringEquality"}) // all requests of a connection share one instance
    public Account ofAddress(String address) {
        if (address == lastAddress) {
            return lastAccount;
        }
        int colon = address.lastIndexOf(':');
        int length = colon < 0 ? address.length() : colon;
        long hash = 0;
        for (int i = 0; i < length; i++) {
            hash = (hash ^ address.charAt(i)) * 0x100000001B3L;
        }
        Account account = addresses.get(hash);
        if (account == null || account.name.length() != length || !address.startsWith(account.name)) {
            addressesMax = evictIdle(addresses.values(), addressesMax);
            account = new Account(Account.Kind.ADDRESS, address.substring(0, length));
            addresses.put(hash, account);
        }
        lastAddress = address;
        lastAccount = account;
        return account;
    }

    /** The account of an address whose requests followers forward. It takes turns, but is listed under the member. */
    public Account ofForwardedAddress(long hash) {
        Account account = forwardedAddresses.get(hash);
        if (account == null) {
            forwardedAddressesMax = evictIdle(forwardedAddresses.values(), forwardedAddressesMax);
            account = new Account(Account.Kind.ADDRESS, "");
            forwardedAddresses.put(hash, account);
        }
        return account;
    }

    /** For forwarded requests, which carry only a hash of their client's address. */
    public Account ofMember(long memberId) {
        Account account = members.get(memberId);
        if (account == null) {
            account = new Account(Account.Kind.MEMBER, "member " + Long.toHexString(memberId));
            members.put(memberId, account);
        }
        return account;
    }

    public void add(Account account, long requestCount, long byteCount, long nodeNs) {
        account.usage.add(period, requestCount, byteCount, nodeNs);
    }

    public void addToPrefix(DirectBuffer key, int offset, int length, int requestCount, long byteCount, long nodeNs) {
        prefixes.add(prefixes.slotOf(key, offset, length, period), requestCount, byteCount, nodeNs);
    }

    /** Adds the usage in an I/O thread's table, and empties that. */
    public void takePrefixes(PrefixTable hits) {
        prefixes.take(hits, period);
    }

    /** The time that the rows cover: between one and two periods, once the member has run that long. */
    public long windowNs(long nowNs) {
        return Math.max(1, nowNs - startedNs - Math.max(0, period - 1) * Usage.PERIOD_NS);
    }

    public List<Usage.Row> topUsers() {
        return top(users.values().stream().map(this::row));
    }

    public List<Usage.Row> topAddresses() {
        return top(Stream.concat(addresses.values().stream(), members.values().stream())
                .map(this::row));
    }

    /** A name has one character for each byte of the prefix. */
    public List<Usage.Row> topPrefixes() {
        return top(prefixes.rows(period));
    }

    int count() {
        return users.size() + addresses.size();
    }

    private Usage.Row row(Account account) {
        return account.usage.row(account.name, period);
    }

    private static List<Usage.Row> top(Stream<Usage.Row> rows) {
        List<Usage.Row> used =
                rows.filter(row -> row.requests() > 0 || row.bytes() > 0).toList();
        return ORDERS.stream()
                .flatMap(order -> used.stream().sorted(order.reversed()).limit(ROWS_MAX))
                .distinct()
                .sorted(ORDERS.get(0).reversed())
                .toList();
    }

    /** Returns the size at which to do so again. */
    private int evictIdle(Collection<Account> accounts, int sizeMax) {
        if (accounts.size() < sizeMax) {
            return sizeMax;
        }
        Set<Account> lightest = accounts.stream()
                .filter(account -> !account.isInUse())
                .sorted(Comparator.comparingLong(account -> account.usage.weight(period)))
                .limit(sizeMax / 2)
                .collect(Collectors.toSet());
        accounts.removeIf(lightest::contains);
        return Math.max(ACCOUNTS_MAX, accounts.size() + ACCOUNTS_MAX / 2);
    }
}
