"""Generates start scripts for reader_originals.py.

A script runs in an empty directory, finds its mounted files in $C, and starts a broker with b.conf.
In a template, a capital letter in angle brackets stands for a random form from the list of that letter.
Each list has ordinary forms and rare ones. They were chosen without regard to what Drydock understands.
"""

import re

KEYS = ["flushIntervalCommitLog", "syncFlushTimeout", "flushCommitLogThoroughInterval"]
ENVIRONMENT = {"HOSTNAME": "broker-2", "A": "31", "EMPTY": ""}


def forms(text):
    return [each.strip().replace("¶", "\n") for each in re.split(r"\n|   +", text) if each.strip()]


ORDINARY = {
    "K": KEYS,
    "N": ["2", "7", "31", "40", "55", "120"],
    "V": ["A", "B", "D"],
    "F": ["b.conf", "b.conf", "./b.conf", "t.conf"],
    "E": forms(r"""
        <N>   <N>   $<V>   ${<V>}   ${<V>:-<N>}   ${EMPTY:-<N>}   ${HOSTNAME##*-}   $(echo <E>)
        $((<N> + ${<V>:-1}))   $((A * 2 + 1))   $(echo $HOSTNAME | cut -d- -f2)   ${1:-<N>}
        $(echo $HOSTNAME | awk -F- '{print $NF}')   $(grep ^<K> <F> | cut -d= -f2)   `echo <N>`
    """),
    "T": forms(r"""
        [ -n "$<V>" ]   [ -z "$<V>" ]   [ "<E>" = <N> ]   [ "<E>" != <N> ]   [ "1<E>" -gt 130 ]
        [[ $HOSTNAME == *-2 ]]   [[ $HOSTNAME =~ -([0-9]+)$ ]]   grep -q <K> <F>   [ -f <F> ]   true   false
    """),
    "S": forms(r"""
        echo "<K>=1<E>" >> <F>   echo <K>=1<E> >> <F>   printf '%s=1%s\n' <K> "<E>" >> <F>
        <V>=<E>   <V>=<E>   export <V>=<E>   sed -i "s/^<K>=.*/<K>=1<E>/" <F>   sed -i '/^<K>/d' <F>
        sed -i 's/<N>/<N>/g' <F>   cp t.conf b.conf   cat $C/base.conf > <F>   cat t.conf >> b.conf
        if <T>; then <S>; fi   if <T>; then <S>; else <S>; fi   if ! <T>; then <S>; elif <T>; then <S>; fi
        <T> && { <S>; }   <T> || { <S>; }   case "<E>" in 2|7) <S>;; 3*) <S>;; *) <S>;; esac
        { cat >> <F> <<END¶<K>=1<E>¶END¶}   echo <K>=<N> | tee -a <F>   envsubst < $C/template >> <F>
        put <K> 1<E>   f <N>   . $C/lib.sh   bash $C/child.sh <N>   ( <S> )   mkdir -p logs
    """),
}
RARE = {
    "F": forms(r"""../w/b.conf   b.con?   $PWD/b.conf   "b.conf"   $C/base.conf"""),
    "E": forms(r"""
        ${<V>:=<N>}   ${<V>-<N>}   ${<V>:+<N>}   ${#HOSTNAME}   ${A/3/4}   ${A:1}   ${A%1}   ${A#"?"}   $UID
        $((A++))   $((B=<N>))   $((010 + 1))   $((1 + 2 * 3))   $((2 ** 3))   $[1+1]   $?   $#   $'5'
        ${BASH_REMATCH[1]}   $(expr <N> + 1)   $(wc -l < <F>)   $(f <N>)   $(printf %d 010)   ${B:-'4'}
        $(echo $HOSTNAME | grep -o '[0-9]*$')   $(echo $HOSTNAME | sed -E 's/.*-([[:digit:]]+)/\1/')
        ${A:-$(echo <K>=9 >> b.conf)}   $(echo "1  2" | awk -F' ' '{print $2}')   $(exit 1; echo 5)
    """),
    "T": forms(r"""
        [ -d logs ]   [ -s <F> ]   <V>=$(grep -o '7$' <F>)   (( A > 5 ))   [[ $A == "3*" ]]   [[ $A =~ "3." ]]
        [[ 010 -eq 8 ]]   [ -n $B ]   [ $A = 31 -a -z "$B" ]   [[ -n $A && -n $B ]]   ls logs   cat none
        false | true   f <N>   bash $C/child.sh   [[ $A =~ ^(x|3)(.)$ ]]   grep -qv <K> <F>   [ $A -nt 1 ]
    """),
    "S": forms(r"""
        <V>=<E> true   <V>=<N> f   <V>=<N> bash $C/child.sh   <V>=<N> envsubst < $C/template >> <F>
        <V>=<N> echo <K>=1$A >> <F>   export A=<N> B=$A   unset <V>   export <V>   export -n A   <V>+=1
        ((A++))   let A=<N>   declare <V>=<N>   read <V> <<< <N>   printf -v <V> <N>   eval <V>=<N>   IFS=1
        set -a   set -e   set -o pipefail   set -- <N>   shift   set -C   <T> && exit 1   <T> && return
        for <V> in <N> <N>; do <S>; done   for i in 1 2 3; do D=$B; B=$A; A=<N>; done
        while <T>; do <S>; break; done   ( exec >> <F>; echo <K>=<N> )   ( set -e; <T>; <S> )
        ( <T> || exit 1; <S> )   { <S>; echo <K>=<N>; } >> <F>   { echo <K>=<N> >&2; } 2>> <F>
        { echo <K>=<N> >&2; } &>> <F>   echo <K>=<N> > t.conf >> b.conf   echo <K>=<N> 3>> <F>   : > <F>
        echo -n <K>=<N> >> <F>   echo -e "<K>=<N>\n<K>=<N>" >> <F>   echo -ne "<K>=<N>\n" >> <F>
        echo <K>=1{2,3} >> <F>   echo <K>=<N> | tee --append <F>   echo <K>=<N> | tee <F> -a
        sed s/1/2/ b.conf > b.conf   sed s/1/2/ b.conf > n.conf && mv n.conf b.conf   rm -f <F>
        sed -i.bak s/1/2/ <F>   sed -ir 's/1+/2/' <F>   sed -ri 's/(1|2)0/\15/g' <F>   sed -i 1d <F>
        sed -i '$a <K>=<N>' <F>   sed -i -e s/1/2/ -e s/2/3/2 <F>   sed -n 'w b.conf' t.conf
        sed -i 's/=\(.\)/=\1\1/' <F>   awk '{print > "b.conf"}' t.conf   cp -n t.conf b.conf
        cp -r $C/more/. .
        cp $C/more/b.conf .   cp $C/more/* .   ln -sf t.conf b.conf   echo b.conf | xargs sed -i s/1/2/
        find . -name b.conf -exec sed -i s/1/2/ {} +   ( cd $C/more; <S> )   pushd $C/more   cd $C/more
        ( f() { A=9; } )   echo 'echo <K>=<N> >> b.conf' | bash   bash -c 'echo <K>=1$B$1 >> b.conf' x <N>
        ( trap 'echo <K>=<N> >> b.conf' EXIT )   true | <V>=<N>   <T> && exec mqbroker -c t.conf
    """),
}


def expand(rng, template, rarity, depth=0):
    def choose(match):
        choices = RARE[match[1]] if match[1] in RARE and rng.random() < rarity else ORDINARY[match[1]]
        return expand(rng, rng.choice(choices[:2] if depth > 3 else choices), rarity, depth + 1)

    return re.sub(r"<([A-Z])>", choose, template)


def script_files(rng):
    """Returns the mounted files by their paths. The script is start.sh."""
    rarity = rng.choice([0, 0.05, 0.15, 0.3])

    def leaf():
        """Returns a statement that calls nothing, so that no script is recursive."""
        while re.search(r"\bf\b|\.sh", text := expand(rng, "<S>", rarity)):
            pass
        return text

    start = "cp $C/base.conf b.conf\necho <K>=<N> > t.conf\n" + "<S>\n" * rng.randint(1, 6)
    start += "echo <K>=1<E> >> b.conf\n" * rng.randint(0, 1)
    start += rng.choice(["", "exec ", "nohup "]) + "mqbroker -c b.conf\n"
    functions = 'put() { sed -i "/^$1=/d" b.conf; echo "$1=$2" >> b.conf; }\n'
    functions += f"f() {{ {rng.choice([':', ':', 'local B=$1', 'local A'])}; {leaf()}; {leaf()}; }}\n"
    return {
        "start.sh": functions + expand(rng, start, rarity),
        "lib.sh": f"{leaf()}\n{leaf()}\n",
        "child.sh": f"{leaf()}\n{leaf()}\n",
        "base.conf": expand(rng, "<K>=<N>\n<K>=<N>", 0) + "\n" * (rng.random() >= rarity),
        "template": expand(rng, "<K>=1${<V>}\n", 0),
        "more/b.conf": expand(rng, "<K>=<N>\n", 0),
    }
