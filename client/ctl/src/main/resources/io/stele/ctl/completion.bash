# shellcheck shell=bash
# Tab completion for stelectl in bash. To install it, see: stelectl help completion

_stelectl() {
    local line=${COMP_LINE:0:COMP_POINT} choice prefix=
    local -a words
    # COMP_WORDS would split a word at each = and :.
    read -r -a words <<<"$line"
    if [[ $line == *[[:space:]] ]]; then words+=(''); fi
    local word=${words[${#words[@]} - 1]}
    if [[ $word == -*=* && $COMP_WORDBREAKS != *=* ]]; then prefix=${word%%=*}=; fi
    COMPREPLY=()
    while IFS=$'\t' read -r choice _; do
        if [[ $choice == :files ]]; then
            compopt -o default
        elif [[ -n $choice ]]; then
            COMPREPLY+=("$prefix$choice")
        fi
    done <<<"$("${1/#\~/$HOME}" __complete "${words[@]:1}" 2>/dev/null)"
}

complete -F _stelectl stelectl
