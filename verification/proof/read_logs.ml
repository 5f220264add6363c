(* The reader that Coq extracts from Reader.v, as a program. compare.ts writes its input: one record
   a line, hashes as numbers, 0 for the genesis block. For each vote it prints a line with the rules
   that the vote breaks, by their positions in the type [rule]. *)
open Reader

let headers : (int, header) Hashtbl.t = Hashtbl.create 1000
let unknown = { view = 0; parent = 0; parentView = 0; height = 0 }
let proposal hash = Option.value (Hashtbl.find_opt headers hash) ~default:unknown
let memory = ref newborn
let write record = memory := take everyRule !memory record
let int = int_of_string

let statement kind view hash =
  match kind with
  | "prepare" -> PREPARE (int view, int hash)
  | "commit" -> COMMIT (int view, int hash)
  | "skip" -> SKIP (int view)
  | _ -> failwith ("unknown kind " ^ kind)

(* OCaml represents a constructor without arguments by its position. *)
let position (rule : rule) = string_of_int (Obj.magic rule)

let read line =
  match String.split_on_char ' ' line with
  | [ "log" ] -> Hashtbl.reset headers; memory := newborn
  | [ "header"; hash; view; parent; parentView; height ] ->
      Hashtbl.replace headers (int hash)
        { view = int view; parent = int parent; parentView = int parentView; height = int height }
  | [ "block"; hash ] -> write (Block (int hash))
  | [ "certificate"; kind; view; hash ] -> write (Certified (statement kind view hash))
  | [ "vote"; kind; view; hash ] ->
      let vote = statement kind view hash in
      print_string (String.concat " " (List.map position (broken proposal !memory vote)) ^ "\n");
      write (Voted vote)
  | _ -> failwith ("not a record: " ^ line)

let () = try while true do read (input_line stdin) done with End_of_file -> ()
