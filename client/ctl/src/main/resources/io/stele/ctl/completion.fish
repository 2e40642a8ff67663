# Tab completion for stelectl in fish. To install it, see: stelectl help completion

function __stelectl_complete
    set -l words (commandline -opc)
    set -l word (commandline -ct)
    set -l program (string replace -r '^~' $HOME -- $words[1])
    set -e words[1]
    set -l prefix (string match -r -- '^-[^=]*=' "$word")
    for line in ($program __complete $words "$word" 2>/dev/null)
        if test "$line" = :files
            printf '%s\n' "$prefix"(__fish_complete_path (string replace -r -- '^-[^=]*=' '' "$word"))
        else
            printf '%s\n' "$prefix$line"
        end
    end
end

complete -c stelectl -e
complete -c stelectl -f -a '(__stelectl_complete)'
